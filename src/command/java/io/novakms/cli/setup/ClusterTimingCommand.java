package io.novakms.cli.setup;

import io.novakms.cli.ClusterOptions;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Subcommand;
import io.novakms.config.KmsConfig;
import io.novakms.dev.NodeSettings;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code nova-kms cluster timing}. */
@Command(
    name = "timing",
    description = {
      "Measure the chain, and print the settings that init would choose for it.",
      "Give them to existing nodes after a move, or if the chain has changed its pace. The command"
          + " asks no node, and changes nothing."
    },
    footer = "  nova-kms cluster timing --settings cluster.env")
public final class ClusterTimingCommand extends Subcommand {
  @Mixin private ClusterOptions cluster;

  @Override
  protected ExitCode run() {
    KmsConfig defaults = configWith(Map.of());
    ChainSurvey chain =
        ChainSurvey.of(defaults.chain().urls(), defaults.chain(), cluster.authorities(), output());
    if (chain.failure().isPresent()) {
      throw CommandException.unavailable(
          "The time between blocks could not be measured: " + chain.failure().get());
    }
    KmsConfig chosen = configWith(chain.settings(defaults, false));
    // Defaults are printed too, because they must replace the values for a former chain.
    output().result(chain.json(chosen), ChainTiming.lines(chosen));
    chain.report(chosen).forEach(this::progress);
    return ExitCode.OK;
  }

  private KmsConfig configWith(Map<String, String> timing) {
    Map<String, String> settings = new HashMap<>(cluster.settings().ofNodes());
    settings.put("MP_CONFIG_PROFILE", "prod");
    settings.put("IN_ENCLAVE", "false");
    settings.put("KMS_KEYSTORE_FILE", "unused.p12");
    settings.put("KMS_DATA_DIR", "none");
    settings.putAll(timing);
    return NodeSettings.load(settings).config();
  }
}
