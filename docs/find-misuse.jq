# Lists the events in which somebody may have used a hole of commit ff156c8: see "Look for misuse" in CHANGELOG.md.
# Reads all events of keys, oldest first, and prints: seq, time, actor, key, finding.

def covers($scope): any(.[]; . as $own
  | . == "*" or . == $scope or (endswith(":*") and ($scope | startswith($own[:-1]))));
def is_session: .workspace == "system" and (.resource.kind == "session" or .resource.kind == "link");
def outlasts($other): $other.expiresAt != null and (.expiresAt == null or .expiresAt > $other.expiresAt);
def drops_addresses($other): ($other.allowedIps | length) > 0
  and ((.allowedIps | length) == 0 or (.allowedIps - $other.allowedIps | length) > 0);
def is_limited: .quota != null or .rateLimit != null or (.allowedIps | length) > 0;

def after($event):
  if $event.type == "KeyCreated" then $event.data + {workspace: $event.workspace}
  elif $event.type == "KeyChanged" then . + $event.data.after
  elif $event.type == "KeyScoped" then .scopes = $event.data.after
  elif $event.type == "KeySuspended" then .suspended = true
  elif $event.type == "KeyResumed" then .suspended = false
  else . end;

def admin_findings($event; $actor; $key):
  (select($event.type != "KeyCreated" and any($key.scopes[]; . as $one | $actor.scopes | covers($one) | not))
    | "ended a key with more scopes"),
  (select($event.type == "KeyCreated" and ($key | is_session) and $actor.resource.kind == "session"
      and ($key.resource.kind == "link" or ($key | outlasts($actor))))
    | "a session opened a link or a longer session"),
  (select(($key | is_session | not) and ($actor | is_session | not)
      and ($event.type | IN("KeyCreated", "KeyChanged", "KeyRotated", "KeyScoped"))
      and ($key | outlasts($actor) or drops_addresses($actor)))
    | "created or changed an admin key with fewer restrictions than its own");

def portal_findings($event; $key; $earlier):
  (select($event.type == "KeyCreated" and $earlier.limited and ($key | is_limited | not))
    | "a customer with limits got a key without them"),
  (select($event.type == "KeyCreated" and ($earlier.suspended | length) > 0) | "a suspended customer got a key"),
  (select($event.type == "KeyCreated" and ($key.allowedOrigins | length) > 0) | "a customer set allowedOrigins"),
  (select($event.type == "KeyRotated" and $event.data.olderValidUntil > $event.time) | "a customer kept an old token"),
  (select($event.type == "KeyChanged" and $event.data.before.expiresAt <= $event.time)
    | "a customer revived an expired key");

foreach (inputs | select(.stream | startswith("key_"))) as $event ({keys: {}, owners: {}};
  (.keys[$event.stream] | after($event)) as $key
  | "\($key.workspace)/\($key.owner)" as $owner
  | .actor = .keys[$event.actor.id // ""] | .earlier = .owners[$owner] | .key = $key
  | .keys[$event.stream] = $key
  | if $key.owner == null then . else .owners[$owner] |= {
      limited: (.limited or ($key | is_limited)),
      suspended: ((.suspended // []) - [$event.stream] + [$event.stream | select($key.suspended)])} end;
  (if $event.requestId // "" | startswith("portal:") then
     portal_findings($event; .key; .earlier)
   elif $event.workspace == "system" and .actor != null then admin_findings($event; .actor; .key)
   else empty end) as $finding
  | [$event.seq, $event.time, $event.actor.id, $event.stream, $finding] | @tsv)
