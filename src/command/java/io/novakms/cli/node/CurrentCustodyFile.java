package io.novakms.cli.node;

import io.novakms.attestation.OriginRecord;
import io.novakms.cli.Output;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Custodian;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerHttp;
import io.novakms.secret.custody.CustodyEntry;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.CustodyOrigins;
import io.novakms.tool.NodeClient;
import io.novakms.tool.RequestIds;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Keeps a saved custody file up to date. Every node makes a different file at every start, so the
 * saved one stays until the secret, the custodians or the threshold change. It is then kept under
 * another name, because it may be the only way to read earlier backups.
 */
record CurrentCustodyFile(Path target, Output output) {
  private static final int NAMED_DIGITS = 16;

  /**
   * Saves the node's custody file, unless the saved one is as good.
   *
   * @param status the node's sealed status. The file is taken from there, because a TLS front can
   *     forge the response of a public route
   * @param node supplies the origin records, which verifiers check by themselves
   * @throws ToolException if that fails
   */
  void renew(JsonNode status, NodeClient node) {
    if (!status.hasNonNull("custody_file")) {
      throw new ToolException("The node has no custody file yet. Try again, or at another member");
    }
    CustodyFile current =
        parse(
            status.get("custody_file").asString("").getBytes(StandardCharsets.UTF_8),
            "The node's response");
    List<OriginRecord> origins = origins(node);
    if (Files.notExists(target)) {
      NewFile.replace(target, CustodyOrigins.copyOf(current, origins));
      return;
    }
    byte[] bytes = ToolFiles.read(target, CustodyFileReader.MAX_COPY_BYTES, "a custody file");
    CustodyFile saved = parse(bytes, target.toString());
    List<OriginRecord> known =
        saved.cluster().equals(current.cluster()) ? CustodyOrigins.in(bytes) : List.of();
    boolean hasMoreOrigins = origins.size() > known.size();
    if (!isEquivalent(saved, current)) {
      Path former =
          target.resolveSibling(
              target.getFileName() + ".former-" + saved.digest().substring(0, NAMED_DIGITS));
      NewFile.replace(former, bytes);
      NewFile.replace(target, CustodyOrigins.copyOf(current, hasMoreOrigins ? origins : known));
      output.progress(
          ("The master secret or its custodians have changed. Have the custodians check " + target)
              + (", and then destroy " + former + "."));
    } else if (hasMoreOrigins) {
      NewFile.replace(target, CustodyOrigins.copyOf(saved, origins));
    }
  }

  private static List<OriginRecord> origins(NodeClient node) {
    PeerHttp.Answer copy = node.getContent("/custody/copy");
    if (copy.status() != PeerHttp.Head.OK) {
      throw new ToolException(
          "/custody/copy answered with HTTP status "
              + copy.status()
              + RequestIds.label(copy.head())
              + ". Try again");
    }
    return CustodyOrigins.in(copy.body());
  }

  private static boolean isEquivalent(CustodyFile one, CustodyFile other) {
    return one.cluster().equals(other.cluster())
        && one.threshold() == other.threshold()
        && custodians(one).equals(custodians(other));
  }

  private static Set<Custodian> custodians(CustodyFile file) {
    return file.entries().stream().map(CustodyEntry::custodian).collect(Collectors.toSet());
  }

  private static CustodyFile parse(byte[] bytes, String source) {
    try {
      return new CustodyFileReader(CryptoProviders.available()).read(bytes);
    } catch (KmsException e) {
      throw new ToolException(
          source + " is not a valid custody file. Check --custody-file and --node");
    }
  }
}
