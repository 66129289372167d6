package io.matriarch.tools.deploy.certificates;

import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.PemText;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A CA of a cluster's directory. Its certificate file starts with its own certificate. Other CAs that
 * clients need may follow: those that it replaces, and those that the operator has added.
 */
enum Authority {
    PEERS("raft-ca.crt", "raft"), MEMBERS("ca.crt", "node");

    private final String fileName;
    private final String issued;

    Authority(String fileName, String issued) {
        this.fileName = fileName;
        this.issued = issued;
    }

    Path file(ClusterDirectory directory) {
        return directory.path().resolve(fileName);
    }

    /** Returns the name of the certificate that it issues to a node. */
    String certificateName() {
        return issued + ".crt";
    }

    String keyName() {
        return issued + ".key";
    }

    X509Certificate current(ClusterDirectory directory) {
        return ClusterDirectory.certificate(file(directory));
    }

    List<X509Certificate> all(ClusterDirectory directory) {
        return PemText.certificates(ClusterDirectory.read(file(directory)));
    }

    /** Returns the CAs that the end of a rotation removes. */
    List<X509Certificate> former(ClusterDirectory directory) {
        Path file = formerFile(directory);
        String text = Files.exists(file) ? ClusterDirectory.read(file) : "";
        return PemText.certificates(PemText.without(text, List.of(current(directory))));
    }

    void setFormer(ClusterDirectory directory, List<X509Certificate> former) {
        ClusterDirectory.write(formerFile(directory), PemText.with("", former));
    }

    private Path formerFile(ClusterDirectory directory) {
        return directory.path().resolve("former-" + fileName);
    }

    /** Changes the certificate file, and its copies in the nodes' subdirectories. */
    void edit(ClusterDirectory directory, UnaryOperator<String> change) {
        String text = change.apply(ClusterDirectory.read(file(directory)));
        for (ClusterNode node : directory.nodes()) {
            if (Files.exists(directory.file(node, fileName))) {
                ClusterDirectory.write(directory.file(node, fileName), text);
            }
        }
        ClusterDirectory.write(file(directory), text);
    }
}
