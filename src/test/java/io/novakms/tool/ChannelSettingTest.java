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
    "'', '', PREFER",
    "off, '', OFF",
    "off, off, OFF",
    "' Require ', '', REQUIRE",
    "'\"require\"', off, REQUIRE",
    "off, require, REQUIRE"
  })
  void requirementOfEitherSourceWins(String environment, String file, ChannelUse expected) {
    assertThat(read(ChannelUse.SETTING, environment, file)).isEqualTo(expected);
  }

  @Test
  void fileAloneCannotTurnChannelsOff() {
    assertThatThrownBy(() -> read(ChannelUse.SETTING, "", "off"))
        .hasMessageContaining("can't turn channels off");
  }

  @Test
  void unknownValueIsAnError() {
    assertThatThrownBy(() -> read(ChannelUse.SETTING, "required", ""))
        .hasMessageContaining("must be `prefer`, `require` or `off`");
  }

  @Test
  void misspelledRequirementIsAnError() {
    assertThatThrownBy(() -> read("NOVA_KMS_CLIENT_POSTQUANTUM", "require", ""))
        .hasMessageContaining("Rename it to " + ChannelUse.SETTING);
  }

  private static ChannelUse read(String name, String environment, String file) {
    return new Safeguards(
            Map.of(name, environment), Optional.of(Path.of("cluster.env")), Map.of(name, file))
        .channels();
  }
}
