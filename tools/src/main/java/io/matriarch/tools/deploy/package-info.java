/**
 * What the commands that change machines share: the cluster's directory ({@link ClusterDirectory}), and the steps
 * of a {@link Procedure}, which act through a {@link Deployment}. It builds on {@code hosts} and {@code clients}.
 * The other subpackages are the features.
 */
package io.matriarch.tools.deploy;
