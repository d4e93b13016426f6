package dev.keelson.cli.ctl.print;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmResponse;

/** Alarms that are, or were, raised. */
public record AlarmAnswer(AlarmResponse message) implements Answer {
  @Override
  public void simple(Output out) {
    for (AlarmMember alarm : message.getAlarmsList()) {
      String member = Long.toUnsignedString(alarm.getMemberID());
      out.line("memberID:" + member + " alarm:" + alarm.getAlarm());
    }
  }

  @Override
  public String json() {
    return JsonObject.of(
        json -> {
          if (message.hasHeader()) {
            json.header(message.getHeader());
          }
          json.objects(
              "alarms",
              message.getAlarmsList(),
              (each, alarm) ->
                  each.unsigned("memberID", alarm.getMemberID())
                      .number("alarm", alarm.getAlarmValue()));
        });
  }

  @Override
  public void fields(Fields out) {
    out.header(message.getHeader());
    for (AlarmMember alarm : message.getAlarmsList()) {
      out.id("MemberID", alarm.getMemberID());
      out.add("AlarmType", alarm.getAlarm().name());
      out.end();
    }
  }
}
