package dev.keelson.server.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The members of a cluster as text, {@code name=url,...}. A member with several URLs is there
 * several times.
 */
public final class InitialMembers {
  private InitialMembers() {}

  /**
   * The peer URLs by member name, in the order given. The exception's message says what is wrong;
   * the caller adds where the text was.
   */
  public static Map<String, List<MemberUrl>> parse(String text) throws ConfigException {
    var members = new LinkedHashMap<String, List<MemberUrl>>();
    var owners = new LinkedHashMap<MemberUrl, String>();
    var given = new HashSet<MemberUrl>();
    for (String part : text.split(",", -1)) {
      if (part.isBlank()) {
        continue;
      }
      int equals = part.indexOf('=');
      if (equals < 1) {
        throw ConfigException.invalid("'" + part + "' must have the form name=http://host:port");
      }
      String member = part.substring(0, equals).strip();
      MemberUrl url = url(part.substring(equals + 1).strip());
      String owner = owners.put(url.canonical(), member);
      if (owner != null && !owner.equals(member)) {
        throw ConfigException.invalid(
            "%s belongs to two members, %s and %s".formatted(url, owner, member));
      }
      if (!given.add(url)) {
        throw ConfigException.invalid("%s is listed twice for member %s".formatted(url, member));
      }
      members.computeIfAbsent(member, unused -> new ArrayList<>()).add(url);
    }
    return members;
  }

  private static MemberUrl url(String text) throws ConfigException {
    try {
      return MemberUrl.parse(text);
    } catch (ConfigException e) {
      throw ConfigException.invalid("'" + text + "' " + e.line());
    }
  }
}
