/**
 * Private servers beside the member's own, which both restores and upgrades need.
 *
 * <ul>
 * <li>Files and settings: {@link CopyDirectory}, {@link CopyConfiguration}, {@link CopySettings},
 * {@link PrivateSettings}
 * <li>Processes and sessions: {@link PrivateServer}, {@link SideWorker}, {@link ClientLogin}, {@link PatientSession}
 * </ul>
 */
package io.matriarch.postgres.copy;
