package dev.huck.runtime.connection;

import dev.huck.runtime.user.ConnectionPrincipal;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The user of one client. Changed on the connection's thread only; any thread may ask for the user. */
final class ClientLogin {
    private final StartupAdmission admission;
    private final Consumer<ConnectionPrincipal> onChange;
    private volatile @Nullable ConnectionPrincipal principal;
    /** Whether the engine has answered an {@code AUTH} of this client. */
    private boolean usesAuth;

    /**
     * @param principal null to grant all permissions
     * @param onChange receives each new user
     */
    ClientLogin(
            SharedConnectionContext context,
            @Nullable ConnectionPrincipal principal,
            Consumer<ConnectionPrincipal> onChange) {
        this.principal = principal;
        this.onChange = onChange;
        this.admission = new StartupAdmission(context, principal == null, this::setPrincipal);
    }

    /** Returns null for a client with all permissions. */
    @Nullable
    ConnectionPrincipal principal() {
        return principal;
    }

    StartupAdmission admission() {
        return admission;
    }

    boolean isLoggedIn() {
        ConnectionPrincipal user = principal;
        return user == null || user.isAuthenticated();
    }

    /**
     * Whether the engine must answer an {@code AUTH} that the transport does not handle. A state machine's own {@code AUTH} stays
     * in use for clients that need no login.
     */
    boolean takesAuth(BooleanSupplier machineKnowsAuth) {
        return principal != null && (usesAuth || !isLoggedIn() || !machineKnowsAuth.getAsBoolean());
    }

    void onAuth() {
        usesAuth = true;
    }

    void onLogin(ConnectionPrincipal user, byte[] password) {
        setPrincipal(user);
        admission.onLogin(password);
    }

    void onLogout() {
        ConnectionPrincipal user = principal;
        if (user != null) {
            setPrincipal(user.loggedOut());
        }
        admission.onLogout();
    }

    private void setPrincipal(ConnectionPrincipal user) {
        principal = user;
        onChange.accept(user);
    }
}
