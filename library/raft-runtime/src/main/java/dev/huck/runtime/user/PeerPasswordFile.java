package dev.huck.runtime.user;

import dev.huck.runtime.env.Disk;
import dev.huck.runtime.storage.FileReads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What a starting node requires of its peers. The log can't tell, because a node applies its log only after it has heard from
 * peers. The first line names the proof, and each further line is a hash.
 *
 * @param hashes those of the accepted passwords
 */
record PeerPasswordFile(PeerProof required, List<String> hashes) {
    static final String NAME = "node.passwords";
    static final PeerPasswordFile MISSING = new PeerPasswordFile(PeerProof.NONE, List.of());

    static PeerPasswordFile read(Disk disk) throws IOException {
        if (!disk.list("").contains(NAME)) {
            return MISSING;
        }
        byte[] bytes = FileReads.readIfPresent(disk, NAME);
        List<String> lines =
                new String(bytes, StandardCharsets.US_ASCII).lines().toList();
        for (PeerProof required : PeerProof.values()) {
            if (lines.indexOf(required.name()) == 0 && lines.stream().skip(1).allMatch(PasswordHashes::isHash)) {
                return new PeerPasswordFile(required, lines.subList(1, lines.size()));
            }
        }
        throw new IOException(
                "the file " + NAME + " is damaged: delete it, and start the node while all other members run");
    }

    void write(Disk disk) throws IOException {
        if (equals(MISSING)) {
            disk.delete(NAME);
            disk.forceFolder("");
        } else {
            String text = required + "\n" + String.join("\n", hashes);
            disk.replace(NAME, NAME + ".new", text.getBytes(StandardCharsets.US_ASCII));
        }
    }
}
