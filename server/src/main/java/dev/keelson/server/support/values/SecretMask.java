package dev.keelson.server.support.values;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Set;

/**
 * Masks a Kubernetes Secret. Tools copy its data into annotations and other fields, so the mask
 * lists the values that are safe to show, and hides all others. Field names remain.
 */
final class SecretMask {
  static final String TEXT = "<masked>";

  /** Paths of single values. A list's elements have its path, followed by {@code []}. */
  private static final Set<String> SHOWN =
      Set.of(
          "/apiVersion",
          "/kind",
          "/type",
          "/immutable",
          "/metadata/name",
          "/metadata/generateName",
          "/metadata/namespace",
          "/metadata/uid",
          "/metadata/resourceVersion",
          "/metadata/generation",
          "/metadata/creationTimestamp",
          "/metadata/deletionTimestamp",
          "/metadata/deletionGracePeriodSeconds",
          "/metadata/finalizers[]",
          "/metadata/ownerReferences[]/apiVersion",
          "/metadata/ownerReferences[]/kind",
          "/metadata/ownerReferences[]/name",
          "/metadata/ownerReferences[]/uid",
          "/metadata/ownerReferences[]/controller",
          "/metadata/ownerReferences[]/blockOwnerDeletion");

  /** Paths of the objects and lists whose entries are listed. Others are masked as a whole. */
  private static final Set<String> OPENED =
      Set.of(
          "",
          "/data",
          "/stringData",
          "/metadata",
          "/metadata/annotations",
          "/metadata/labels",
          "/metadata/finalizers",
          "/metadata/ownerReferences",
          "/metadata/ownerReferences[]");

  private SecretMask() {}

  static JsonElement apply(JsonElement secret) {
    return mask(secret, "");
  }

  private static JsonElement mask(JsonElement element, String path) {
    if (element instanceof JsonObject object && OPENED.contains(path)) {
      var masked = new JsonObject();
      object.asMap().forEach((name, value) -> masked.add(name, mask(value, pathOf(path, name))));
      return masked;
    }
    if (element instanceof JsonArray list && OPENED.contains(path)) {
      var masked = new JsonArray();
      list.forEach(value -> masked.add(mask(value, path + "[]")));
      return masked;
    }
    boolean shown = element.isJsonNull() || (element.isJsonPrimitive() && SHOWN.contains(path));
    return shown ? element : new JsonPrimitive(TEXT);
  }

  /** A name must not be able to imitate a path. */
  private static String pathOf(String parent, String name) {
    return parent + "/" + name.replace('/', '?').replace('[', '?');
  }
}
