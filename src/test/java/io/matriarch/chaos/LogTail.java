package io.matriarch.chaos;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Turns the new lines of a member's log into moments. */
final class LogTail {

    private final Path file;
    private final String member;
    private long position;

    LogTail(Path file, String member) {
        this.file = file;
        this.member = member;
    }

    void readInto(Timeline timeline) {
        long length = file.toFile().length();
        if (length < position) {
            position = 0; // the log was rotated
        }
        if (length == position) {
            return;
        }
        String text = read((int) (length - position));
        String complete = text.substring(0, text.lastIndexOf('\n') + 1);
        position += complete.length();
        for (String line : complete.lines().toList()) {
            for (Moment moment : Moment.values()) {
                moment.memberIn(line, member).ifPresent(concerned -> timeline.reached(moment, concerned));
            }
        }
    }

    /** Returns one character for each byte. */
    private String read(int bytes) {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            byte[] buffer = new byte[bytes];
            in.seek(position);
            return new String(buffer, 0, Math.max(0, in.read(buffer)), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
