package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.doctor.Words;
import io.matriarch.tools.setup.ShellWord;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleasedQuotingTest {

    private static final List<String> WORDS = List.of("a_1./:@+=-", "a,b", "=a", "5%", "", "it's $x", "é");

    @Test
    void wordsAreQuotedAsInTheReleases() {
        assertEquals("a_1./:@+=- a,b =a '5%%' '' 'it'\\''s $x' 'é'", PgBackRestConfig.shell(WORDS));
        assertEquals("a_1./:@+=- a,b =a 5% '' 'it'\\''s $x' 'é'",
                String.join(" ", WORDS.stream().map(Words::shell).toList()));
        assertEquals("a_1./:@+=- 'a,b' '=a' 5% '' 'it'\\''s $x' 'é'",
                String.join(" ", WORDS.stream().map(ShellWord::of).toList()));
    }
}
