package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedLoginsTest {

    @TempDir
    Path directory;

    private List<String> keysNamed(String more) throws Exception {
        return Configs.warnings(directory, Configs.SMALLEST + more).stream().map(warning -> warning.replaceFirst("^\\S+ (\\S+): .*", "$1")).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"local all all trust", "host all all 0.0.0.0/0 trust", "hostssl app \"postgres\" 10.0.0.0 255.0.0.0 trust # old",
        "host replication app, replicator samenet trust", "host all /^post ::/0 trust", "local \"all\" all \"trust\""})
    void aLineThatAsksForNothingIsOpen(String line) {
        assertEquals(1, TrustedLogins.among(List.of(line), Set.of("postgres", "replicator")).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"local all all peer", "#local all all trust", "host all \"all\" 0.0.0.0/0 trust", "local app app trust",
        "host all all 0.0.0.0/0 scram-sha-256", "include_dir trust", "", "host all trust", "host all /^app 10.0.0.0/8 trust",
        "hostssl all all 10.0.0.0/8 cert map=trust"})
    void othersAreNot(String line) {
        assertEquals(List.of(), TrustedLogins.among(List.of(line), Set.of("postgres", "replicator")));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        local all all peer,                local all all trust,                 true
        local all app peer,                local all all trust,                 false
        local all all peer,                local replication all trust,         false
        host all all 0.0.0.0/0 reject,     hostssl all postgres 10.1.2.3/32 trust, true
        host all all 0.0.0.0/0 reject,     host all all ::1/128 trust,          false
        host all all all md5,              host all all ::1/128 trust,          true
        hostssl all all all cert,          host all all 10.0.0.0/8 trust,       false
        local all all peer,                host all all localhost trust,        false
        """)
    void theFirstLineThatFitsCounts(String first, String second, boolean hidden) {
        assertEquals(hidden, TrustedLogins.among(List.of(first, second), Set.of("postgres")).isEmpty());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {dcs: {ttl: 30}}                                                        | bootstrap.initdb
        {dcs: {ttl: 30}, pg_hba: [local all all peer]}                          | bootstrap.initdb
        {dcs: {ttl: 30}, initdb: [auth-local: peer]}                            | bootstrap.initdb
        {dcs: {ttl: 30}, initdb: {auth: trust}}                                 | bootstrap.initdb
        {dcs: {ttl: 30}, initdb: [auth: scram-sha-256]}                         | ``
        {dcs: {ttl: 30}, initdb: [auth=scram-sha-256], pg_hba: [host all all 10.0.0.0/8 trust]} | bootstrap.pg_hba
        {dcs: {ttl: 30}, initdb: [auth=scram-sha-256], pg_hba: [local all all trust]} | ``
        {dcs: {postgresql: {pg_hba: [local all all peer]}}}                     | ``
        {dcs: {postgresql: {pg_hba: [local all all trust]}}}                    | bootstrap.dcs.postgresql.pg_hba
        {dcs: {postgresql: {parameters: {hba_file: /etc/hba.conf}}}}            | ``
        {dcs: {postgresql: {parameters: {hba_file: /data/pg/pg_hba.conf}}}}     | bootstrap.initdb
        {method: copy, copy: {command: cp}, dcs: {ttl: 30}}                     | ``
        {method: copy, copy: {command: cp}, dcs: {ttl: 30}, pg_hba: [local all all trust]} | bootstrap.pg_hba
        """)
    void whatFoundsAnOpenClusterIsNamed(String bootstrap, String key) throws Exception {
        assertEquals(key.isEmpty() ? List.of() : List.of(key), keysNamed("bootstrap: " + bootstrap));
    }

    @Test
    void theWarningSaysWhereWhatAndTheWayOut() throws Exception {
        String written = Configs.SMALLEST.replace("  data_dir: /data/pg", "  pg_hba: [host all all 0.0.0.0/0 trust]\n  data_dir: /data/pg");
        assertEquals(List.of("m.yml:7: postgresql.pg_hba: \"host all all 0.0.0.0/0 trust\" lets any matching client connect as the superuser"
            + " or a member without a password; write scram-sha-256 in place of trust, or peer after local"), Configs.warnings(directory, written));
        assertEquals(List.of("m.yml:16: bootstrap.initdb: initdb writes \"local all all trust\" and the like before the lines of bootstrap.pg_hba,"
            + " which lets any matching client connect as the superuser or a member without a password; add auth-local: peer and"
            + " auth-host: scram-sha-256, or in an existing cluster list all lines in postgresql.pg_hba"),
            Configs.warnings(directory, Configs.SMALLEST + "bootstrap: {dcs: {ttl: 30}, initdb: [data-checksums]}"));
    }
}
