package io.novakms.acceptance;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("ci")
class SampleOnPayaraIT extends SampleContract {
  @Override
  SampleApp launch() {
    return new SampleApp("payara", Path.of(System.getProperty("payara.micro.jar")));
  }
}
