package io.novakms.cli.node;

import static io.novakms.tool.Checks.require;

import io.novakms.admin.AdminOperation;
import io.novakms.caller.CallException;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.prompt.Prompt;
import io.novakms.tool.ToolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms node backup}. */
@Command(
    name = "backup",
    description =
        "Make an encrypted backup of all values, on the node's disk or as a download. Succeeds if"
            + " the file holds every write that was acknowledged before. Otherwise it saves what"
            + " the node has, and exits with 1.",
    footer = {
      "  nova-kms node backup --keep 7 --dir node-1",
      "  nova-kms node backup --download backups/ --keep 30 --node https://kms-1.example.org"
    })
final class BackupCommand extends NodeSubcommand {
  private static final Path STANDARD_OUTPUT = Path.of("-");
  private static final String CUSTODY = "custody.json";

  @Option(
      names = "--download",
      paramLabel = "FILE",
      description =
          "Save the backup in this new file, under a new name in this existing directory, or with -"
              + " on standard output. Needs --node, and no disk at the node. A wallet in"
              + " KMS_BACKUP_OPERATORS is enough.")
  private Path target;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "After a complete backup, delete this cluster's backups that are older than the N newest"
              + " complete ones, on the node's disk or in the directory of --download. An empty backup"
              + " never displaces one with records.")
  private Integer keep;

  @Option(
      names = "--max-age-days",
      paramLabel = "N",
      description =
          "After a complete backup, delete this cluster's backups in the directory of --download that"
              + " are older than N days, complete or not, even if --keep would keep them. An empty"
              + " backup never displaces one with records.")
  private Integer maxAgeDays;

  @Option(
      names = "--custody-file",
      paramLabel = "FILE",
      description =
          "Where --download keeps the current custody file, if there are custodians. An outdated FILE is kept under another name. Default: custody.json in the directory, or the backup's name with .custody.json added.")
  private Path custodyFile;

  @Override
  boolean usesLastKnownNodes() {
    return true;
  }

  @Override
  ExitCode run(NodeAccess node) {
    boolean isPiped = STANDARD_OUTPUT.equals(target);
    requireValidOptions(isPiped);
    requireValidMaxAge(isPiped);
    progress("Making the backup.");
    if (target == null) {
      return report(node, writeOnNode(node));
    }
    if (isPiped) {
      return pipe(node);
    }
    return report(node, Files.isDirectory(target) ? saveInDirectory(node) : saveAsFile(node));
  }

  private void requireValidOptions(boolean isPiped) {
    if (isPiped
        && (output().isJson() || shell().prompt().filter(Prompt::showsOutput).isPresent())) {
      throw new ToolException(
          "--download - writes the backup to standard output. Redirect it, and leave out --json");
    }
    if (custodyFile != null && (target == null || Files.isDirectory(custodyFile))) {
      throw new ToolException("--custody-file needs --download, and must name a file");
    }
    require(keep == null || keep >= 1, "--keep must be at least 1");
    if (target == null || !isPiped && Files.isDirectory(target)) {
      return;
    }
    // A path forgets its final slash.
    if (keep != null
        || spec().findOption("--download").originalStringValues().get(0).endsWith("/")) {
      throw new ToolException(
          target + " is not a directory. Create it, or name a file and leave out --keep");
    }
  }

  private void requireValidMaxAge(boolean isPiped) {
    if (maxAgeDays == null) {
      return;
    }
    require(maxAgeDays >= 1, "--max-age-days must be at least 1");
    require(
        target != null && !isPiped && Files.isDirectory(target),
        "--max-age-days needs --download with an existing directory");
  }

  private ObjectNode writeOnNode(NodeAccess node) {
    return keep == null
        ? node.call(AdminOperation.BACKUP)
        : node.call(AdminOperation.BACKUP_AND_PRUNE, Output.object().put("keep", keep));
  }

  private ObjectNode saveAsFile(NodeAccess node) {
    Download download = NewFile.save(target, file -> new Download(node, output()).writeTo(file));
    return finish(node, download, target);
  }

  private ObjectNode saveInDirectory(NodeAccess node) {
    Download download = new Download(node, output());
    Path file = target.resolve(download.name());
    ObjectNode result = finish(node, NewFile.save(file, download::writeTo), file);
    Optional<Duration> maxAge = Optional.ofNullable(maxAgeDays).map(Duration::ofDays);
    if ((keep != null || maxAge.isPresent()) && result.path("complete").asBoolean(false)) {
      new BackupDirectory(target)
          .prune(download, keep == null ? Integer.MAX_VALUE : keep, maxAge, output())
          .forEach(result.putArray("deleted")::add);
    }
    return result;
  }

  /** The custody file comes first, so that a job which can't save it raises the backup's alert. */
  private ObjectNode finish(NodeAccess node, Download download, Path file) {
    ObjectNode result = download.result(file);
    // A node that can't make a complete backup may have missed a rotation, so it replaces no file.
    custodyTarget()
        .filter(custody -> result.path("complete").asBoolean(false) || Files.notExists(custody))
        .ifPresent(custody -> saveCustodyFile(node, custody, result));
    download.confirm();
    return result;
  }

  /** Returns where the custody file belongs. Standard output has no place beside it. */
  private Optional<Path> custodyTarget() {
    if (custodyFile != null || STANDARD_OUTPUT.equals(target)) {
      return Optional.ofNullable(custodyFile);
    }
    return Optional.of(
        Files.isDirectory(target) ? target.resolve(CUSTODY) : Path.of(target + "." + CUSTODY));
  }

  private void saveCustodyFile(NodeAccess node, Path custody, ObjectNode result) {
    try {
      JsonNode status = node.call(AdminOperation.STATUS);
      if (!hasNoCustodians(status)) {
        new CurrentCustodyFile(custody, output()).renew(status, publicRoutes());
        result.put("custody_file", custody.toString());
      }
    } catch (CallException | ToolException e) {
      throw CommandException.refused(
          (result.path("complete").asBoolean(false) ? "The backup" : "An incomplete backup")
              + " is saved, but the custody file is not, and nothing was deleted. "
              + e.getMessage());
    }
  }

  private ExitCode pipe(NodeAccess node) {
    require(
        custodyFile != null || hasNoCustodians(node.call(AdminOperation.STATUS)),
        "--download - needs --custody-file FILE, because the backup may be unreadable without the custody file. No backup was made");
    Download download = new Download(node, output());
    if (!download.pipeTo(shell().out())) {
      throw new CommandException(
          ExitCode.OUTPUT_LOST,
          "Standard output can't be written, or its reader left early. No backup was made");
    }
    ObjectNode result = finish(node, download, target);
    progress("Downloaded " + result.path("records") + " records.");
    return verdict(node, result);
  }

  private ExitCode report(NodeAccess node, ObjectNode result) {
    List<List<String>> rows = new ArrayList<>();
    Stream.of("file", "records", "bytes", "complete", "custody_file")
        .filter(result::has)
        .forEach(field -> rows.add(List.of(field, result.path(field).asString(""))));
    result.path("deleted").forEach(name -> rows.add(List.of("deleted", name.asString(""))));
    output().result(result, () -> output().table(rows));
    return verdict(node, result);
  }

  private ExitCode verdict(NodeAccess node, ObjectNode result) {
    warnWithoutCustodians(node);
    boolean isComplete = result.path("complete").asBoolean(false);
    if (!isComplete) {
      progress(
          ("The backup was saved, but it may lack values: " + result.path("missing").asString(""))
              + ". Keep the earlier backups, and try again, or at another member.");
    }
    return ExitCode.okIf(isComplete);
  }
}
