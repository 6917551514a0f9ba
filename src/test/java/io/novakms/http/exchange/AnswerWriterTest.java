package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large response on Payara, whose client may leave at any time. */
class AnswerWriterTest {
  private static final int PIECES = 3;

  private final ServersRequest.OfPayara request = new ServersRequest.OfPayara(0);
  private final MemoryBudget budget = new MemoryBudget(10_000_000);
  private final List<String> calls = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(ints = {0, 1, PIECES})
  void abortedResponseFreesItsMemoryAndQueuesNoCallback(int taken) throws IOException {
    respond(taken);

    assertThat(calls).doesNotContain("callback after recycling", "complete");
    assertThat(request.connectionEnded).isTrue();
    assertThat(budget.taken()).isZero();
  }

  @Test
  void responseThatIsTakenIsCompletedAndKeepsItsConnection() throws IOException {
    respond(Integer.MAX_VALUE);

    assertThat(calls).endsWith("write", "write", "write", "complete");
    assertThat(request.connectionEnded).isFalse();
  }

  /** Responds to a client that leaves after {@code taken} pieces. */
  private void respond(int taken) throws IOException {
    MemoryBudget.Reservation memory = budget.begin(true);
    memory.add(PIECES);
    ServletResponse response = returning(ServletResponse.class, new PayaraOutput(taken));
    AnswerWriter writer =
        AnswerWriter.of(
            new Exchange(request, memory, RequestBody.of(request, 0, memory)),
            returning(AsyncContext.class, response),
            Duration.ofMinutes(1),
            () -> calls.add("late"));
    Answer answer = new Answer(Collections.nCopies(PIECES, new byte[1]), PIECES);
    writer.resume(() -> writer.send(new UnsentAnswer(answer, false)));
    request.isAborted = taken == 0;
    request.hasReturned = true;
    request.queue.remove().run();
  }

  private <T> T returning(Class<T> type, Object result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              calls.add(method.getName());
              return result;
            }));
  }

  /** Behaves as {@code org.apache.catalina.connector.OutputBuffer} of Payara 7.2026.11. */
  private final class PayaraOutput extends ServletOutputStream {
    private int left;

    PayaraOutput(int taken) {
      left = taken;
    }

    @Override
    public boolean isReady() {
      if (request.isAborted) {
        calls.add("callback after recycling");
      }
      return !request.isAborted;
    }

    @Override
    public void setWriteListener(WriteListener listener) {
      try {
        if (isReady()) {
          listener.onWritePossible();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** A write that finds the connection broken does not throw. */
    @Override
    public void write(int one) {
      calls.add("write");
      left--;
      request.isAborted = left <= 0;
    }
  }
}
