package io.matriarch.raft;

import java.util.List;

/**
 * Commands that came to one peer at the same time, and their answers in one reply. A command begins with another byte than a
 * batch does.
 */
final class BatchCodec {

    private static final int MAGIC = 0xB5;
    private static final int VERSION = 1;

    private BatchCodec() {
    }

    static byte[] encode(List<byte[]> commands) {
        return list(new WireOut().u8(MAGIC).u8(VERSION), commands);
    }

    static boolean isBatch(byte[] entry) {
        return entry.length > 0 && (entry[0] & 0xFF) == MAGIC;
    }

    /** @throws IllegalArgumentException when it is damaged or of a version this code does not know */
    static List<byte[]> decode(byte[] entry) {
        WireIn in = new WireIn(entry);
        in.u8();
        int version = in.u8();
        if (version != VERSION) {
            throw new IllegalArgumentException("unsupported batch version " + version + ", expected " + VERSION);
        }
        return in.flagged(WireIn::bytes);
    }

    static byte[] encodeResults(List<byte[]> results) {
        return list(new WireOut(), results);
    }

    static List<byte[]> decodeResults(byte[] reply) {
        return new WireIn(reply).flagged(WireIn::bytes);
    }

    private static byte[] list(WireOut out, List<byte[]> parts) {
        parts.forEach(part -> out.flag(true).bytes(part));
        return out.flag(false).done();
    }
}
