package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Logs in through the JSON API, which a member still serves while it refuses gRPC logins. */
public final class GatewayLogin {
  /** The login does not complete if the member has stopped applying entries. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Pattern TOKEN = Pattern.compile("\"token\":\"([^\"]+)\"");

  private GatewayLogin() {}

  /** Whether calls with these settings need a login first. */
  public static boolean isNeeded(Settings settings) {
    return settings.login().filter(login -> login.token().isEmpty()).isPresent();
  }

  /** The settings with a token in place of the password, or with neither if the login fails. */
  public static Settings at(String endpoint, Settings settings) throws CtlException {
    var login = settings.login().orElseThrow();
    String request =
        JsonObject.of(json -> json.text("name", login.user()).text("password", login.password()));
    try {
      var page =
          new MemberPages(settings).post(endpoint, "/v3/auth/authenticate", request, TIMEOUT);
      var token = TOKEN.matcher(page.body());
      return token.find()
          ? settings.withLogin(Optional.of(new Settings.Login("", "", token.group(1))))
          : settings.withoutLogin();
    } catch (IOException e) {
      return settings.withoutLogin();
    }
  }
}
