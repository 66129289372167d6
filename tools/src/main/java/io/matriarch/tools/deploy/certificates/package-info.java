/**
 * The certificates of a running cluster. {@link HostTls} reads which ones a machine uses, {@link ClusterTls}
 * decides which of them {@link CertificateRotation} renews, and {@link TrustChange} replaces a CA.
 * {@link DirectoryRecovery} creates the directory, with new CAs if necessary, from a running cluster.
 */
package io.matriarch.tools.deploy.certificates;
