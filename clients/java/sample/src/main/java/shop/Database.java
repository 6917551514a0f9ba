package shop;

import io.novakms.client.CachedSecret;
import io.novakms.client.NovaKms;
import io.novakms.client.NovaKmsException;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.sql.DataSourceDefinition;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import org.postgresql.ds.PGSimpleDataSource;

/** Declares the server's connection pool. */
@Singleton
@Startup
@DataSourceDefinition(
    name = "java:app/jdbc/shop",
    className = "shop.Database$Source",
    user = "shop",
    minPoolSize = 0,
    maxPoolSize = 20)
public class Database {
  /** An open client in a static field would keep the undeployed app in the server's memory. */
  @PreDestroy
  void closeClient() {
    Source.KMS.close();
  }

  /** Opens the pool's connections with a password from Nova KMS. */
  public static class Source extends PGSimpleDataSource {
    private static final long serialVersionUID = 1L;
    private static final String INVALID_PASSWORD = "28P01";
    private static final String CANNOT_CONNECT = "08001";

    // The server creates this class without CDI, and may create it more than once.
    private static final NovaKms KMS = NovaKms.configured().within(Duration.ofSeconds(5));
    private static final CachedSecret PASSWORD = new CachedSecret(() -> KMS.secret("db.password"));

    @Override
    public String getUrl() {
      return Objects.requireNonNull(System.getenv("SHOP_JDBC_URL"), "SHOP_JDBC_URL must be set");
    }

    @Override
    public Connection getConnection(String user, String unused) throws SQLException {
      try {
        return logIn(user);
      } catch (NovaKmsException e) {
        throw new SQLException("cannot read db.password: " + e.getMessage(), CANNOT_CONNECT, e);
      }
    }

    private Connection logIn(String user) throws SQLException {
      String password = PASSWORD.text();
      try {
        return super.getConnection(user, password);
      } catch (SQLException e) {
        if (!INVALID_PASSWORD.equals(e.getSQLState())) {
          throw e;
        }
        return super.getConnection(user, PASSWORD.replacementFor(password).orElseThrow(() -> e));
      }
    }
  }
}
