package shop;

import java.lang.System.Logger.Level;
import org.eclipse.persistence.exceptions.DatabaseException;
import org.eclipse.persistence.internal.databaseaccess.Accessor;
import org.eclipse.persistence.sessions.SessionEvent;
import org.eclipse.persistence.sessions.SessionEventAdapter;
import org.eclipse.persistence.sessions.server.ConnectionPool;
import org.eclipse.persistence.sessions.server.ExternalConnectionPool;
import org.eclipse.persistence.sessions.server.ServerSession;

/**
 * Lets Payara deploy the app while no login is possible. Its JPA provider, EclipseLink, opens a
 * trial connection even if it is told the kind of database. WildFly does not use this class.
 */
public class ColdStart extends SessionEventAdapter {
  @Override
  public void preLogin(SessionEvent event) {
    ServerSession session = (ServerSession) event.getSession();
    session.setReadConnectionPool(new TolerantPool(session.getReadConnectionPool(), session));
    session.addConnectionPool(new TolerantPool(session.getDefaultConnectionPool(), session));
  }

  /** Continues after a failed trial. Each later use takes a connection from the server's pool. */
  private static final class TolerantPool extends ExternalConnectionPool {
    TolerantPool(ConnectionPool replaced, ServerSession session) {
      super(replaced.getName(), replaced.getLogin(), session);
    }

    @Override
    protected Accessor buildConnection() {
      Accessor accessor = login.buildAccessor();
      accessor.setPool(this);
      try {
        accessor.connect(login, owner);
      } catch (DatabaseException e) {
        System.getLogger(ColdStart.class.getName())
            .log(Level.WARNING, "Deploying without the database: " + e.getInternalException());
      }
      return accessor;
    }
  }
}
