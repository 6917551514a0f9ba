import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.client.NovaKms;
import io.novakms.client.Operation;
import io.novakms.client.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Performs the calls that run.py names, with the Java client. */
final class Worker {
  private static final int ROWS = 1000;
  private static final NovaKms KMS = NovaKms.configured();
  private static final List<String> PATHS =
      IntStream.range(0, ROWS).mapToObj("nova-kms/encrypt/v2/%064x"::formatted).toList();

  private Worker() {}

  /** Prints each call's duration and CPU time in milliseconds. */
  public static void main(String[] args) {
    Map<String, Runnable> calls = new HashMap<>();
    for (String keys : List.of("plain", "erasable")) {
      boolean isErasable = keys.equals("erasable");
      List<Row> plain = rows(i -> new byte[100], isErasable);
      List<Row> sealed = rows(KMS.encryptMany(plain)::get, isErasable);
      calls.put("encrypt " + keys, () -> KMS.encryptMany(plain).toList());
      calls.put("decrypt " + keys, () -> KMS.decryptMany(sealed).toList());
      calls.put("batch " + keys, () -> fetchKeys(isErasable));
    }
    System.out.println("ready");
    Scanner lines = new Scanner(System.in, UTF_8);
    while (lines.hasNextLine()) {
      long cpu = cpuMillis();
      long start = System.nanoTime();
      calls.get(lines.nextLine()).run();
      System.out.println(List.of((System.nanoTime() - start) / 1e6, cpuMillis() - cpu));
    }
  }

  private static List<Row> rows(IntFunction<byte[]> data, boolean isErasable) {
    List<Row> rows = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      Row row = Row.of(data.apply(i), ("rows/" + i).getBytes(UTF_8));
      rows.add(isErasable ? row.withErasableKey("rows/" + i) : row);
    }
    return rows;
  }

  private static void fetchKeys(boolean isErasable) {
    List<Operation<?>> operations = new ArrayList<>();
    for (int i = 0; isErasable && i < ROWS; i++) {
      operations.add(Operation.getConsistent("nova-kms/erasable/rows/" + i));
    }
    PATHS.forEach(path -> operations.add(Operation.derive(path)));
    operations.forEach(KMS.batch(operations)::get);
  }

  private static long cpuMillis() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
  }
}
