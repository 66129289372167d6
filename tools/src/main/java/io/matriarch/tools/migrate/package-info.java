/**
 * Moves a live cluster from Patroni to the embedded group, and back. {@code Migration} copies the keys of etcd v3;
 * {@code RestMigration} reaches any other store through Patroni's REST API.
 */
package io.matriarch.tools.migrate;
