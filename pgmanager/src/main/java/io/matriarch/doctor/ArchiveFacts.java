package io.matriarch.doctor;

import io.matriarch.config.Internal;

/**
 * The WAL files of an earlier primary that a member has to archive and could not.
 *
 * @param directory    where the member keeps them
 * @param waiting      the number of files that it keeps and retries; zero if no attempt has failed
 * @param firstFailing the oldest file for which {@code archive_command} failed
 * @param absent       whether the archive is known to lack one of them; if not, the command may be refusing duplicates
 * @param lost         the number of files of which the member has no copy
 * @param firstLost    the oldest lost file
 * @param contested    the number of files under whose name the archive has the WAL of another server
 */
@Internal
public record ArchiveFacts(String directory, long waiting, String firstFailing, boolean absent, long lost, String firstLost,
                           long contested, String firstContested) {
}
