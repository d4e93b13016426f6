package dev.keelson.cli.ctl.print;

import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.AuthRoleListResponse;
import dev.keelson.api.etcdserverpb.AuthUserListResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import java.util.List;

/**
 * The names of all users, or of all roles.
 *
 * @param field their name in JSON
 */
public record NamesAnswer(
    MessageLite message, ResponseHeader header, String field, List<String> names)
    implements Answer {
  public static NamesAnswer of(AuthUserListResponse users) {
    return new NamesAnswer(users, users.getHeader(), "users", users.getUsersList());
  }

  public static NamesAnswer of(AuthRoleListResponse roles) {
    return new NamesAnswer(roles, roles.getHeader(), "roles", roles.getRolesList());
  }

  @Override
  public void simple(Output out) {
    names.forEach(out::line);
  }

  @Override
  public String json() {
    return JsonObject.of(json -> json.header(header).texts(field, names));
  }

  /** Only for roles. */
  @Override
  public void fields(Fields out) {
    out.header(header);
    out.add("Roles", String.join(" ", names.stream().map(GoText::quote).toList()));
  }
}
