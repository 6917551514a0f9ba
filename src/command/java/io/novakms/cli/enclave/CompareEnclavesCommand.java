package io.novakms.cli.enclave;

import io.novakms.attestation.Attestation;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import io.novakms.model.Hex;
import io.novakms.model.Measurement;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms compare-enclaves}. */
@Command(
    name = "compare-enclaves",
    description = {
      "Check that a published enclave has the same content as one that you built.",
      "Two builds have different measurements, because the times of files are measured. If the"
          + " enclaves differ in nothing else, this prints the published one's measurement, in a"
          + " form that --measurement accepts. Otherwise the exit code is 1."
    },
    footer = "  nova-kms compare-enclaves rebuilt.eif published.eif > measurement.txt")
public final class CompareEnclavesCommand extends Subcommand {
  @Parameters(index = "0", paramLabel = "REBUILT", description = "Your enclave image file.")
  private Path rebuiltFile;

  @Parameters(index = "1", paramLabel = "PUBLISHED", description = "The file to check.")
  private Path publishedFile;

  @Option(names = "--allow-identical", description = "Accept two files with the same measurement.")
  private boolean allowsIdentical;

  @Override
  protected ExitCode run() {
    EnclaveFile rebuilt = EnclaveFile.read(rebuiltFile);
    EnclaveFile published = EnclaveFile.read(publishedFile);
    if (!rebuilt.kernel().equals(published.kernel())
        || !rebuilt.commandLine().equals(published.commandLine())
        || !rebuilt.bootstrap().equals(published.bootstrap())) {
      throw different("the kernel, its command line or the first ramdisk", "NITRO_CLI_IMAGE");
    }
    Optional<String> place =
        Ramdisks.firstDifference(rebuilt.application(), published.application());
    if (place.isPresent()) {
      throw different(place.get(), "commit, pins, build arguments and manifest");
    }

    Measurement measurement = published.measurement();
    if (measurement.equals(rebuilt.measurement()) && !allowsIdentical) {
      throw CommandException.refused(
          "Even the file times are equal, so "
              + rebuiltFile
              + " may be a copy of the published file. If it is your own build, add --allow-identical");
    }
    String hash = "0x" + Hex.encode(Attestation.codeMeasurement(measurement));
    progress("The enclaves have the same content.");
    progress("Policies and the registry know the published one as " + hash + ". Its PCRs are:");
    ObjectNode json = Output.object().put("pcr0", measurement.pcr0().hex());
    json.put("pcr1", measurement.pcr1().hex()).put("pcr2", measurement.pcr2().hex());
    output().result(json.put("code_measurement", hash), measurement.toString());
    return ExitCode.OK;
  }

  private static CommandException different(String place, String inputs) {
    return CommandException.refused(
        "The enclaves first differ at %s. Check that you built with the publisher's %s"
            .formatted(place, inputs));
  }
}
