package io.novakms.cli.payara;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StaleWriteCallbacksTest {
  private static final StackTraceElement CALLBACK =
      new StackTraceElement(
          "org.apache.catalina.connector.OutputBuffer$WriteHandlerImpl",
          "processCallbacks",
          "OutputBuffer.java",
          771);
  private static final StackTraceElement LISTENER =
      new StackTraceElement("com.example.Listener", "onError", "Listener.java", 1);

  private final UncaughtExceptionHandler original = Thread.getDefaultUncaughtExceptionHandler();
  private final PrintStream standardError = System.err;
  private final List<Throwable> reported = new CopyOnWriteArrayList<>();
  private final UncaughtExceptionHandler other = (thread, fault) -> reported.add(fault);

  @AfterEach
  void restore() {
    Thread.setDefaultUncaughtExceptionHandler(original);
    System.setErr(standardError);
  }

  @Test
  void onlyTheFaultOfARecycledResponseIsKeptFromTheFormerHandler() throws InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler(other);
    StaleWriteCallbacks.ignore();

    Throwable stale = endThread(new NullPointerException(), CALLBACK);
    Throwable ofListener = endThread(new NullPointerException(), LISTENER, CALLBACK);
    Throwable ofAnotherKind = endThread(new IllegalStateException(), CALLBACK);
    Throwable withoutTrace = endThread(new NullPointerException());

    assertThat(reported).contains(ofListener, ofAnotherKind, withoutTrace).doesNotContain(stale);
  }

  @Test
  void otherFaultsAreStillPrintedWithoutAFormerHandler() throws InterruptedException {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    Thread.setDefaultUncaughtExceptionHandler(null);
    StaleWriteCallbacks.ignore();

    endThread(new IllegalStateException("broken"), LISTENER);

    assertThat(printed.toString(UTF_8))
        .contains(
            "Exception in thread \"worker\" ", "IllegalStateException: broken", "Listener.java:1");
  }

  private static Throwable endThread(RuntimeException fault, StackTraceElement... trace)
      throws InterruptedException {
    fault.setStackTrace(trace);
    Thread thread =
        new Thread(
            () -> {
              throw fault;
            },
            "worker");
    thread.start();
    thread.join(30_000);
    return fault;
  }
}
