package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessStateTest {

    @ParameterizedTest
    @CsvSource({
        "S (sleeping),     ep_poll,         0000000000000000, false, false",
        "S (sleeping),     do_select,       0000000000000000, false, false",
        "S (sleeping),     0,               0000000000000000, false, false",
        "R (running),      0,               0000000000000100, false, false",
        "S (sleeping),     pipe_write,      0000000000000000, true,  false",
        "S (sleeping),     do_freezer_trap, 0000000000000000, true,  false",
        "T (stopped),      do_signal_stop,  0000000000000000, true,  false",
        "t (tracing stop), 0,               0000000000000000, true,  false",
        "D (disk sleep),   0,               8000000000004000, true,  false",
        "D (disk sleep),   0,               8000000000000100, true,  true"})
    void readsTheKernelsFields(String state, String wchan, String pending, boolean blocked, boolean stuck) {
        ProcessState parsed = ProcessState.parse("Name:\tpostgres\nState:\t" + state + "\nSigPnd:\t0000000000000000\nShdPnd:\t" + pending
                + "\nvoluntary_ctxt_switches:\t40\nnonvoluntary_ctxt_switches:\t2\n", Optional.of(wchan)).orElseThrow();
        assertEquals(42, parsed.switches());
        assertEquals(blocked, parsed.isBlocked());
        assertEquals(stuck, parsed.isKilledButStuck());
    }

    @Test
    void aKernelWithoutTheFieldsProvesNothing() {
        assertEquals(Optional.empty(), ProcessState.parse("Name:\tpostgres\nState:\tT (stopped)\n", Optional.empty()));
    }
}
