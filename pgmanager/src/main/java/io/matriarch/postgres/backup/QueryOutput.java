package io.matriarch.postgres.backup;

/**
 * Collects the output of a query, without the list of references that {@code info} gives for each backup. Nothing
 * reads those lists, and they grow with the square of the backups between two full ones. Any thread.
 */
final class QueryOutput {

    /** Within a JSON string, the quotation marks would be escaped. */
    private static final String REFERENCES = "\"reference\":[";

    private final StringBuilder text = new StringBuilder();
    private int done;

    synchronized void add(String more) {
        text.append(more);
        for (int start = text.indexOf(REFERENCES, done); start >= 0; start = text.indexOf(REFERENCES, done)) {
            int end = text.indexOf("]", start);
            if (end < 0) {
                return;
            }
            done = start + REFERENCES.length();
            text.delete(done, end);
        }
        done = Math.max(done, text.length() - REFERENCES.length());
    }

    synchronized String text() {
        return text.toString();
    }
}
