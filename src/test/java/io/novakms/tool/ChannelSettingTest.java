package io.novakms.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the command reads {@code NOVA_KMS_CLIENT_POST_QUANTUM}. */
class ChannelSettingTest {
  @ParameterizedTest
  @CsvSource({
    "'', '', REQUIRE",
    "prefer, '', PREFER",
    "prefer, prefer, PREFER",
    "off, prefer, OFF",
    "off, '', OFF",
    "off, off, OFF",
    "' Require ', '', REQUIRE",
    "'\"require\"', off, REQUIRE",
    "off, require, REQUIRE"
  })
  void requirementOfEitherSourceWins(String environment, String file, ChannelUse expected) {
    assertThat(read(ChannelUse.SETTING, environment, file)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"'', off", "'', prefer", "prefer, off"})
  void fileAloneCannotAllowEnvelopes(String environment, String file) {
    assertThatThrownBy(() -> read(ChannelUse.SETTING, environment, file))
        .hasMessageContaining("can't allow calls without a channel");
  }

  @Test
  void unknownValueIsAnError() {
    assertThatThrownBy(() -> read(ChannelUse.SETTING, "required", ""))
        .hasMessageContaining("must be `prefer`, `require` or `off`");
  }

  @Test
  void misspelledNameLeavesChannelsRequired() {
    assertThat(read("NOVA_KMS_CLIENT_POSTQUANTUM", "prefer", "")).isEqualTo(ChannelUse.REQUIRE);
  }

  private static ChannelUse read(String name, String environment, String file) {
    return new Safeguards(
            Map.of(name, environment), Optional.of(Path.of("cluster.env")), Map.of(name, file))
        .channels();
  }
}
