package io.novakms.safety;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.node.Finding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for a node's files and process. The imitated files follow proc(5). */
@EnabledOnOs(OS.LINUX)
class MachineRulesTest {
  private final Inspection found = new Inspection();
  @TempDir private Path root;

  @ParameterizedTest
  @CsvSource({
    "keys.p12, rw-------, false, 0",
    "keys.p12, rw-r--r--, true, 1",
    "keys.p12, r--r-----, true, 0",
    "keys.p12, r--r-----, false, 1",
    "keys.p12.secrets, rw-r--r--, false, 1",
    "node.env, rw-----w-, false, 1",
    "etc/node.env, rw-r--r--, false, 1",
    "identity.json, rw-r--r--, false, 0"
  })
  void filesWithSecretsMustBePrivate(String file, String mode, boolean isPod, int findings)
      throws IOException {
    Files.setPosixFilePermissions(write(file, ""), PosixFilePermissions.fromString(mode));

    KeyFileRules.check(root.resolve("keys.p12"), root.resolve("etc"), isPod, found);

    assertThat(found.findings()).hasSize(findings).allMatch(one -> one.summary().contains(file));
    assertThat(found.unchecked()).hasSize(file.endsWith("node.env") ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({
    "1000, 0, 0, 0100007F, ''",
    "0, 0, 0, 0100007F, runs_as_root",
    "1000, unlimited, 0, 0100007F, core_dumps_on",
    "1000, 0, max, 0100007F, swap_on",
    "1000, 0, 0, 00000000, admin_port_open"
  })
  void eachFaultOfTheProcessIsAFinding(
      int user, String core, String swap, String address, String codes) throws IOException {
    write("proc/self/status", "Name:\tjava\nUid:" + ("\t" + user).repeat(4));
    write("proc/self/limits", "Max core file size        " + core + "   unlimited   bytes");
    write("proc/swaps", "Filename Type Size Used Priority\n/swap file 1024 0 -2\n");
    write("proc/self/cgroup", "0::/system.slice/nova-kms.service\n");
    write("sys/fs/cgroup/system.slice/memory.swap.max", swap + "\n");
    String socket = " 0: %s 00000000:0000 0A 0:0 00:0 0 1000 0 %s 1\n";
    write(
        "proc/self/net/tcp",
        socket.formatted(address + ":12F0", 7) + socket.formatted("00000000:2706", 8));
    Files.createSymbolicLink(
        Files.createDirectory(root.resolve("proc/self/fd")).resolve("3"), Path.of("socket:[7]"));

    new ProcessRules(root, found).check();

    assertThat(found.findings().stream().map(Finding::code).collect(Collectors.joining()))
        .isEqualTo(codes);
    assertThat(found.unchecked()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"rwx------, 0", "rwxr-xr-x, 0", "rwxrwxrwx, 1", "rwx----wx, 1"})
  void othersMustNotWriteToADirectory(String mode, int findings) throws IOException {
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString(mode));

    KeyFileRules.checkDirectory(root, found);

    assertThat(found.findings()).hasSize(findings);
  }

  @ParameterizedTest
  @CsvSource({"rwxrwx---, 1", "rwxr-x---, 0"})
  void groupMustNotWriteToADirectory(String mode, int findings) throws IOException {
    // Root may give a directory to any group. Another user's directory has that user's group.
    if (Files.getAttribute(root, "unix:gid").equals(0)) {
      Files.setAttribute(root, "unix:gid", 12_345);
    }
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString(mode));

    KeyFileRules.checkDirectory(root, found);

    assertThat(found.findings())
        .hasSize(findings)
        .allMatch(one -> one.code().equals("directory_writable"));
  }

  @Test
  void groupRootMayWriteToADirectoryAsInTheImages() throws IOException {
    assumeTrue(Files.getAttribute(root, "unix:gid").equals(0), "the test must run as root");
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwx---"));

    KeyFileRules.checkDirectory(root, found);

    assertThat(found.findings()).isEmpty();
  }

  @Test
  void systemWithoutProcIsListedAsNotChecked() {
    new ProcessRules(root, found).check();

    assertThat(found.findings()).isEmpty();
    assertThat(found.unchecked()).hasSize(4);
  }

  @Test
  void kernelsTablesTellLoopbackFromAllAddresses() throws IOException {
    try (ServerSocket local = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket any = new ServerSocket(0)) {
      assertThat(ListeningPorts.beyondLoopback(Path.of("/proc/self")))
          .contains(any.getLocalPort())
          .doesNotContain(local.getLocalPort());
    }
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text);
  }
}
