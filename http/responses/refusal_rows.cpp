// The name, error and text of each rule that can refuse a command.

#include "http/responses/error_rows.hpp"
#include "ledger/base/enum_table.hpp"

namespace keyledger { inline namespace http {
namespace {

// clang-format off
constexpr auto refusal_rows = std::to_array<RefusalRow>({
    {Refusal::workspace_not_found, "workspace_not_found", ApiError::not_found,
     {"No such workspace: {0}",
      "No existe el espacio de trabajo: {0}"}},
    {Refusal::key_not_found, "key_not_found", ApiError::not_found,
     {"No such key: {0}",
      "No existe la clave: {0}"}},
    {Refusal::slug_taken, "slug_taken", ApiError::conflict,
     {"This slug is already taken by another workspace: {0}",
      "Este identificador ya lo usa otro espacio de trabajo: {0}"}},
    {Refusal::workspace_reserved, "workspace_reserved", ApiError::conflict,
     {"In the workspace `system`, only the name and the locale can be changed. It has no accounts, "
      "and its keys have no allowedOrigins and no overdraft. Its keys get no refunds, and can only "
      "be updated one at a time.",
      "En el espacio de trabajo `system` solo se pueden cambiar el nombre y el idioma. No tiene "
      "cuentas, y sus API keys no tienen allowedOrigins ni overdraft. Sus API keys no admiten "
      "reembolsos. Solo se pueden modificar de una en una."}},
    {Refusal::unknown_environment, "unknown_environment", ApiError::invalid_request,
     {"The workspace has no such environment: {0}",
      "El espacio de trabajo no tiene este entorno: {0}"}},
    {Refusal::scope_not_in_catalogue, "scope_not_in_catalogue", ApiError::invalid_request,
     {"This scope is not defined in the workspace: {0}",
      "El espacio de trabajo no define este permiso: {0}"}},
    {Refusal::environment_in_use, "environment_in_use", ApiError::conflict,
     {"An environment that still has keys can't be removed: {0}",
      "No se puede eliminar un entorno que todavía tiene claves: {0}"}},
    {Refusal::document_too_large, "document_too_large", ApiError::invalid_request,
     {"The key, customer, plan, workspace, identity document or portal link is too large. Size "
      "of its texts and lists, and the limit, in bytes: {0}",
      "La clave, el cliente, el plan, el espacio de trabajo o el enlace del portal es demasiado"
      " grande. Tamaño de sus textos y listas, y límite, en bytes: {0}"}},
    {Refusal::digest_taken, "digest_taken", ApiError::conflict,
     {"A key with this digest already exists.",
      "Ya existe una clave con este hash (digest)."}},
    {Refusal::key_revoked, "key_revoked", ApiError::conflict,
     {"The key is revoked. Revocation is permanent; create a new key instead.",
      "La clave está revocada, y la revocación es permanente. Cree una clave nueva."}},
    {Refusal::scopes_would_grant_all, "scopes_would_grant_all", ApiError::conflict,
     {"In this workspace, an empty scope list grants full access. To confirm, use \"all\": true.",
      "En este espacio de trabajo, una lista de permisos vacía da acceso total. Para confirmarlo, "
      "use \"all\": true."}},
    {Refusal::last_administrator, "last_administrator", ApiError::conflict,
     {"No administrator key would remain. To proceed anyway, use \"force\": true.",
      "No quedaría ninguna clave de administrador. Para continuar de todos modos, use \"force\": "
      "true."}},
    {Refusal::beyond_authority, "beyond_authority", ApiError::forbidden,
     {"This exceeds the permissions of your own API key: {0}",
      "Esto supera los permisos de su propia clave de API: {0}"}},
    {Refusal::stale_revision, "stale_revision", ApiError::precondition_failed,
     {"The revision, in If-Match or in the body, is out of date. Read the resource again, then "
      "retry.",
      "La revisión indicada en If-Match o en el cuerpo ya no es la actual. Vuelva a leer el "
      "recurso y repita la solicitud."}},
    {Refusal::idempotency_mismatch, "idempotency_mismatch", ApiError::idempotency_mismatch,
     {"This Idempotency-Key was already used with a different request body.",
      "Este Idempotency-Key ya se usó con otro cuerpo de solicitud."}},
    {Refusal::too_many_items, "too_many_items", ApiError::invalid_request,
     {"Too many items for one request; the limit is 10,000.",
      "Hay demasiados elementos para una sola solicitud; el límite es 10 000."}},
    {Refusal::too_many_keys, "too_many_keys", ApiError::conflict,
     {"The limit of {0} keys is reached. Revoke one that is no longer needed.",
      "Se alcanzó el límite de {0} claves. Revoque una que ya no se necesite."}},
    {Refusal::expiry_before_start, "expiry_before_start", ApiError::invalid_request,
     {"The key would expire before it becomes valid. Check expiresAt and notBefore.",
      "La clave expiraría antes de entrar en vigor. Revise expiresAt y notBefore."}},
    {Refusal::events_too_large, "events_too_large", ApiError::too_large,
     {"This is too much for one request. Split it into several.",
      "Es demasiado para una sola solicitud. Divídala en varias."}},
    {Refusal::node_not_found, "node_not_found", ApiError::not_found,
     {"The cluster has no such node.",
      "El clúster no tiene ese nodo."}},
    {Refusal::last_voting_node, "last_voting_node", ApiError::conflict,
     {"This is the last voting node of the cluster; it can't be removed.",
      "Es el último nodo votante del clúster y no se puede eliminar."}},
    {Refusal::voters_missing, "voters_missing", ApiError::conflict,
     {"Without this node, the running voters would not be a majority. Start the voters that are "
      "down, or remove those first.",
      "Sin este nodo, los votantes activos no formarían una mayoría. Inicie los que faltan, o "
      "elimínelos antes."}},
    {Refusal::too_many_nodes, "too_many_nodes", ApiError::conflict,
     {"The cluster is full; it can have up to 100 nodes.",
      "El clúster está completo; puede tener hasta 100 nodos."}},
    {Refusal::node_was_removed, "node_was_removed", ApiError::conflict,
     {"This node was removed from the cluster permanently. It can only rejoin with a new ID.",
      "Este nodo se eliminó del clúster de forma permanente. Solo puede volver con un "
      "identificador nuevo."}},
    {Refusal::node_too_old, "node_too_old", ApiError::conflict,
     {"This node can't read the ledger's format. Upgrade the node, or raise its format_max.",
      "Este nodo no puede leer el formato del registro. Actualice el nodo o aumente su "
      "format_max."}},
    {Refusal::upgrade_unfinished, "upgrade_unfinished", ApiError::conflict,
     {"Some nodes of the cluster can't read this yet. Upgrade them first, or remove their "
      "format_max setting.",
      "Algunos nodos del clúster todavía no pueden leer esto. Actualícelos antes, o quite su "
      "ajuste format_max."}},
    {Refusal::owner_has_keys, "owner_has_keys", ApiError::conflict,
     {"This owner has keys that still work, and nobody could find them by owner afterwards. Use "
      "\"keys\": \"revoke\" or \"keep\". Number of keys: {0}",
      "Este propietario tiene claves que aún funcionan, y después nadie podría encontrarlas por su "
      "propietario. Use \"keys\": \"revoke\" o \"keep\". Número de claves: {0}"}},
    {Refusal::webhook_not_found, "webhook_not_found", ApiError::not_found,
     {"No such webhook.",
      "No existe ese webhook."}},
    {Refusal::too_many_webhooks, "too_many_webhooks", ApiError::conflict,
     {"There can be at most {0} webhooks. Remove one first.",
      "Puede haber {0} webhooks como máximo. Elimine uno primero."}},
    {Refusal::webhook_name_taken, "webhook_name_taken", ApiError::conflict,
     {"There is already a webhook named {0}.",
      "Ya existe un webhook llamado {0}."}},
    {Refusal::unknown_account, "unknown_account", ApiError::invalid_request,
     {"This is not an account of the workspace, or it holds limits shared in the portal, which "
      "only keys with such limits of their own can join.",
      "No es una cuenta del espacio de trabajo, o contiene límites compartidos en el portal, y "
      "solo admite claves que también tengan esos límites."}},
    {Refusal::is_account, "is_account", ApiError::conflict,
     {"An account has no token. It can be suspended, and only its name, owner, metadata, plan, "
      "rate limit and quota can be changed.",
      "Una cuenta no tiene token. Se puede suspender, y solo se pueden cambiar su nombre, "
      "propietario, metadatos, plan, límite de solicitudes y cuota."}},
    {Refusal::no_quota, "no_quota", ApiError::conflict,
     {"This key or customer has no quota of its own. Set one, with a limit of 0 for credits "
      "alone. If a key shares the quota of its customer or account, credit that instead.",
      "Esta API key o este cliente no tiene cuota propia. Defina una, con límite 0 para usar solo "
      "créditos. Si una API key comparte la cuota de su cliente o cuenta, abónelos allí."}},
    {Refusal::meter_without_quota, "meter_without_quota", ApiError::conflict,
     {"The customer has no quota on {0}. Set `meter` to one that has a quota: {1}",
      "El cliente no tiene cuota en {0}. Indique en `meter` un medidor con cuota: {1}"}},
    {Refusal::too_many_credits, "too_many_credits", ApiError::conflict,
     {"A key can have at most {0} credits.",
      "Una API key puede tener como máximo {0} créditos."}},
    {Refusal::no_credits, "no_credits", ApiError::conflict,
     {"There are no unspent credits to take back.",
      "No quedan créditos sin gastar que se puedan retirar."}},
    {Refusal::expiry_too_late, "expiry_too_late", ApiError::invalid_request,
     {"The maxKeyLifetime of the workspace allows no expiry after {0}.",
      "El maxKeyLifetime del espacio de trabajo no permite que venza después de {0}."}},
    {Refusal::exceeds_caller, "exceeds_caller", ApiError::forbidden,
     {"An admin key can't get a wider {0} than you have. Your access ends with your key, your "
      "session, or the grace period of a replaced token. Restrict the key likewise, or use a "
      "current token of an unrestricted key. Only such a key can create, widen or rotate an edge "
      "group.",
      "Una clave de administración no puede tener un {0} más amplio que el suyo. Su acceso termina "
      "con su clave, su sesión o el periodo de gracia de un token sustituido. Restrínjala igual, o "
      "use el token actual de una clave sin restricciones. Solo una clave así puede crear, ampliar "
      "o rotar un grupo de nodos ligeros."}},
    {Refusal::credential_ended, "credential_ended", ApiError::unauthenticated,
     {"Your API key or session has ended.",
      "Su clave de API o su sesión ha terminado."}},
    {Refusal::resource_reserved, "resource_reserved", ApiError::conflict,
     {"The resource kinds session and link are reserved for signing in to the console.",
      "Los tipos de recurso session y link están reservados para iniciar sesión en la consola."}},
    {Refusal::is_session, "is_session", ApiError::conflict,
     {"A session or sign-in link can only be revoked.",
      "Una sesión o un enlace de acceso solo se puede revocar."}},
    {Refusal::owner_suspended, "owner_suspended", ApiError::forbidden,
     {"Your account is suspended, so you can't get another key. Contact support.",
      "Su cuenta está suspendida, por lo que no puede obtener otra clave. Contacte con el "
      "soporte."}},
    {Refusal::adoption_required, "adoption_required", ApiError::conflict,
     {"This owner isn't a customer, so keys from the portal can't share their limits. Adopt the "
      "owner with `keyledger customers adopt`, or with `customers set` if they have no keys.",
      "Este propietario no es un cliente, así que las claves del portal no pueden compartir sus "
      "límites. Adóptelo con `keyledger customers adopt`, o con `customers set` si no tiene "
      "claves."}},
    {Refusal::owner_expired, "owner_expired", ApiError::forbidden,
     {"Your access has expired, so you can't get another key. Contact support.",
      "Su acceso ha expirado, por lo que no puede obtener otra clave. Contacte con el soporte."}},
    {Refusal::too_many_new_keys, "too_many_new_keys", ApiError::conflict,
     {"You have created too many keys. Rotate one that you have, or contact support.",
      "Ha creado demasiadas claves. Rote una de las que tiene, o contacte con el soporte."}},
    {Refusal::disk_low, "disk_low", ApiError::disk_low,
     {"Nothing new can be created while so little disk space is free: {0}. Free some, or enlarge "
      "the disk. Existing keys can still be checked, changed and revoked.",
      "No se puede crear nada nuevo mientras haya tan poco espacio libre en el disco: {0}. Libere "
      "espacio o amplíe el disco. Las claves existentes se pueden seguir verificando, cambiando y "
      "revocando."}},
    {Refusal::is_identity, "is_identity", ApiError::conflict,
     {"A person or workload has no token, and a workload keeps its trust. A person can only be "
      "suspended, resumed or revoked, or given other scopes if invited.",
      "Una persona o carga de trabajo no tiene token, y una carga de trabajo conserva su trust. A "
      "una persona solo se la puede suspender, reanudar o revocar, o darle otros permisos si fue "
      "invitada."}},
    {Refusal::person_exists, "person_exists", ApiError::conflict,
     {"A person or invitation with this address exists. Change its scopes, or revoke it first: {0}",
      "Ya existe una persona o invitación con esta dirección. Cambie sus permisos o revóquela "
      "antes: {0}"}},
    {Refusal::not_a_workload, "not_a_workload", ApiError::invalid_request,
     {"Only a workload can have this field.",
      "Solo una carga de trabajo puede tener este campo."}},
    {Refusal::not_an_admin_key, "not_an_admin_key", ApiError::invalid_request,
     {"This must be the ID of an admin key, not of a person, workload or session.",
      "Debe ser el ID de una clave de administración, no de una persona, carga de trabajo o "
      "sesión."}},
    {Refusal::unknown_issuer, "unknown_issuer", ApiError::invalid_request,
     {"This issuer is not in `issuers` of the identity document.",
      "Este emisor no figura en `issuers` del documento de identidad."}},
    {Refusal::audience_reserved, "audience_reserved", ApiError::invalid_request,
     {"The audience can't be sso.clientId, because people's ID tokens would match it.",
      "La audiencia no puede ser sso.clientId, porque los tokens de las personas coincidirían con "
      "ella."}},
    {Refusal::no_role, "no_role", ApiError::forbidden,
     {"Your account has no role here. Ask an administrator to add you to a group, or to invite "
      "your verified e-mail address.",
      "Su cuenta no tiene ningún rol aquí. Pida a un administrador que la añada a un grupo o que "
      "invite su dirección de correo verificada."}},
    {Refusal::groups_overage, "groups_overage", ApiError::forbidden,
     {"You are in too many groups for the provider to list them. An administrator can map app "
      "roles instead.",
      "Pertenece a demasiados grupos para que el proveedor los enumere. Un administrador puede "
      "asignar roles de aplicación en su lugar."}},
    {Refusal::person_blocked, "person_blocked", ApiError::forbidden,
     {"Your access was suspended or revoked, or your invitation can't be used. Ask an "
      "administrator.",
      "Su acceso se ha suspendido o revocado, o su invitación no se puede usar. Consulte a un "
      "administrador."}},
    {Refusal::blocked_by_stronger, "blocked_by_stronger", ApiError::forbidden,
     {"This person was blocked by an administrator with a scope that you lack: {0}",
      "A esta persona la bloqueó un administrador con un permiso que usted no tiene: {0}"}},
    {Refusal::caller_descends, "caller_descends", ApiError::forbidden,
     {"Your access comes from this administrator, so somebody else must lift the block: {0}",
      "Su acceso procede de este administrador, así que otra persona debe desbloquearlo: {0}"}},
    {Refusal::ends_caller, "ends_caller", ApiError::conflict,
     {"This would end your own access. Use another admin key, or keep yours: {0}",
      "Esto anularía su propio acceso. Use otra clave de administrador o conserve la suya: {0}"}},
    {Refusal::not_an_administrator, "not_an_administrator", ApiError::conflict,
     {"Only a person, a workload or an admin key can be offboarded.",
      "Solo se puede dar de baja a una persona, una carga de trabajo o una clave de "
      "administrador."}},
    {Refusal::workload_blocked, "workload_blocked", ApiError::forbidden,
     {"The workload is suspended, revoked, expired or not yet valid, or its allowedIps exclude "
      "this address.",
      "La carga de trabajo está suspendida, revocada, caducada o aún no es válida, o su allowedIps "
      "excluye esta dirección."}},
    {Refusal::claim_mismatch, "claim_mismatch", ApiError::forbidden,
     {"A claim of the token is missing or doesn't match: {0}",
      "Falta un claim del token, o no coincide: {0}"}},
    {Refusal::too_many_exchanges, "too_many_exchanges", ApiError::too_many_requests,
     {"The workload has opened too many sessions. Reuse one, or raise its rateLimit.",
      "La carga de trabajo ha abierto demasiadas sesiones. Reutilice una o aumente su rateLimit."}},
    {Refusal::plan_not_found, "plan_not_found", ApiError::not_found,
     {"The workspace has no such plan.",
      "El espacio de trabajo no tiene ese plan."}},
    {Refusal::plan_exists, "plan_exists", ApiError::conflict,
     {"There is already a plan {0}.",
      "Ya existe un plan {0}."}},
    {Refusal::plan_in_use, "plan_in_use", ApiError::conflict,
     {"The plan is in use (keys: {0}, accounts: {1}). Move them to another plan first.",
      "El plan está en uso (claves: {0}, cuentas: {1}). Antes hay que pasarlas a otro plan."}},
    {Refusal::too_many_plans, "too_many_plans", ApiError::conflict,
     {"A workspace can have {0} plans, including deleted ones. Use the slug of a deleted plan "
      "again.",
      "Un espacio de trabajo puede tener {0} planes, incluidos los eliminados. Se puede reutilizar "
      "el slug de un plan eliminado."}},
    {Refusal::unknown_plan, "unknown_plan", ApiError::invalid_request,
     {"The workspace has no plan {0}.",
      "El espacio de trabajo no tiene ningún plan {0}."}},
    {Refusal::unknown_meter, "unknown_meter", ApiError::invalid_request,
     {"No such meter: {0}",
      "No existe el medidor: {0}"}},
    {Refusal::meter_in_use, "meter_in_use", ApiError::conflict,
     {"The meter {0} can't be removed, because this plan or customer has a limit or credits on "
      "it: {1}",
      "No se puede eliminar el medidor {0}, porque este plan o cliente tiene un límite o "
      "créditos en él: {1}"}},
    {Refusal::has_warnings, "has_warnings", ApiError::conflict,
     {"This change has warnings. To make it anyway, send it without \"refuseWarnings\".",
      "Este cambio tiene advertencias. Para hacerlo igualmente, envíelo sin \"refuseWarnings\"."}},
    {Refusal::name_reserved, "name_reserved", ApiError::invalid_request,
     {"This name belongs to a built-in meter or limit: {0}",
      "Este nombre pertenece a un medidor o límite predefinido: {0}"}},
    {Refusal::too_many_limits, "too_many_limits", ApiError::invalid_request,
     {"A workspace can have 128 meters, and a plan or customer 128 named limits, with 4 on each"
      " meter. `except` takes 8 meters.",
      "Un espacio de trabajo admite 128 medidores, y un plan o cliente 128 límites con nombre, "
      "4 por medidor. `except` admite 8 medidores."}},
    {Refusal::wrong_limit_kind, "wrong_limit_kind", ApiError::invalid_request,
     {"This doesn't suit the limit's kind. A rate needs a fixed window such as 1m, and a limit "
      "from 1 to 1,000,000,000. Only a rate has per and except, and only a quota has overage, "
      "overdraft, timeZone and anchor.",
      "Esto no corresponde al tipo del límite. Un rate necesita una ventana fija como 1m y un "
      "límite de 1 a 1 000 000 000. Solo un rate tiene per y except, y solo una cuota tiene "
      "overage, overdraft, timeZone y anchor."}},
    {Refusal::limit_incomplete, "limit_incomplete", ApiError::invalid_request,
     {"The customer's plan has no limit {0}, so this one needs kind, meter, limit and window.",
      "El plan del cliente no tiene el límite {0}, así que este necesita kind, meter, limit y "
      "window."}},
    {Refusal::limit_never_applies, "limit_never_applies", ApiError::invalid_request,
     {"All checks under this limit count on {0}, so they would all be exempt.",
      "Todas las verificaciones bajo este límite cuentan en {0}, así que todas quedarían "
      "exentas."}},
    {Refusal::overage_misplaced, "overage_misplaced", ApiError::invalid_request,
     {"Only a meter's quota with the longest window can have overage. On `cost`, none can while"
      " there is also a `quota`. Set this overage to 0, or do without the other quota: {0}",
      "Solo la cuota de un medidor con la ventana más larga puede tener overage. En `cost`, "
      "ninguna puede mientras haya también una `quota`. Ponga este overage a 0 o prescinda de "
      "la otra cuota: {0}"}},
    {Refusal::cap_too_high, "cap_too_high", ApiError::invalid_request,
     {"The cap can't be above the overage that is allowed: {0}",
      "El tope no puede superar el excedente permitido: {0}"}},
    {Refusal::plan_for_customers, "plan_for_customers", ApiError::invalid_request,
     {"The plan {0} has named limits or overage, so only a customer can have it. Make the owner"
      " a customer on that plan.",
      "El plan {0} tiene límites con nombre u overage, así que solo puede tenerlo un cliente. "
      "Convierta al titular en cliente de ese plan."}},
    {Refusal::plan_has_keys, "plan_has_keys", ApiError::conflict,
     {"Only customers can have named limits or overage, but others are on this plan (keys: {0}, "
      "accounts: {1}). Adopt their owners or move them to another plan first.",
      "Solo los clientes pueden tener límites con nombre u overage, pero este plan tiene otros "
      "usuarios (claves: {0}, cuentas: {1}). Antes hay que adoptar a sus titulares o pasarlos a "
      "otro plan."}},
    {Refusal::plan_is_default, "plan_is_default", ApiError::conflict,
     {"This is the workspace's default plan. Change defaultPlan first.",
      "Es el plan predeterminado del espacio de trabajo. Cambie antes defaultPlan."}},
    {Refusal::customer_not_found, "customer_not_found", ApiError::not_found,
     {"No such customer exists.",
      "Ese cliente no existe."}},
    {Refusal::customer_required, "customer_required", ApiError::conflict,
     {"In this workspace, the owner of a key must be a customer. Create the customer first.",
      "En este espacio de trabajo, el propietario de una clave debe ser un cliente. Cree antes "
      "el cliente."}},
    {Refusal::customer_exists, "customer_exists", ApiError::conflict,
     {"This owner is a customer, and can't have a second account. Change the customer instead.",
      "Este propietario es un cliente y no puede tener otra cuenta. Modifique el cliente."}},
    {Refusal::customer_mismatch, "customer_mismatch", ApiError::conflict,
     {"A customer has all keys of their owner, and no others. To move a key, change its owner.",
      "Un cliente tiene todas las claves de su propietario, y ninguna otra. Para mover una "
      "clave, cambie su propietario."}},
    {Refusal::customer_differs, "customer_differs", ApiError::conflict,
     {"An import only creates customers, and this owner already has other terms, or keys that "
      "belong to no customer. Set the customer first.",
      "Una importación solo crea clientes, y este propietario ya tiene otras condiciones o claves "
      "sin cliente. Configure antes el cliente."}},
    {Refusal::owner_fixed, "owner_fixed", ApiError::conflict,
     {"A customer's owner can't be changed. Create another customer, and move the keys.",
      "No se puede cambiar el propietario de un cliente. Cree otro cliente y mueva las claves."}},
    {Refusal::account_closed, "account_closed", ApiError::conflict,
     {"The customer or account is closed.",
      "El cliente o la cuenta están cerrados."}},
    {Refusal::not_an_account, "not_an_account", ApiError::conflict,
     {"Only a customer or an account can be closed. Revoke a key instead.",
      "Solo se puede cerrar un cliente o una cuenta. Las claves se revocan."}},
    {Refusal::several_accounts, "several_accounts", ApiError::conflict,
     {"The owner has or uses several accounts, such as {0} and {1}. Move their keys into one, "
      "and close the others.",
      "El propietario tiene o usa varias cuentas, como {0} y {1}. Mueva sus claves a una y "
      "cierre las demás."}},
    {Refusal::account_shared, "account_shared", ApiError::conflict,
     {"The account {0} is not this owner's alone: {1} has another owner, or none. Give the "
      "account and its keys one owner, or take keys out of it.",
      "La cuenta {0} no es solo de este propietario: {1} tiene otro, o ninguno. Asigne un solo "
      "propietario a la cuenta y a sus claves, o saque claves de ella."}},
    {Refusal::limits_differ, "limits_differ", ApiError::conflict,
     {"{0} and {1} have different limits. Give them the same, or state the customer's with "
      "`customers set`, which leaves the keys their own.",
      "{0} y {1} tienen límites distintos. Asígneles los mismos, o indique los del cliente con "
      "`customers set`, que conserva los de las claves."}},
    {Refusal::limits_separate, "limits_separate", ApiError::conflict,
     {"{0} and {1} are counted separately, and would get less together. Accept that with "
      "mergeLimits (--merge-limits), or state the customer's limits with `customers set`.",
      "{0} y {1} se cuentan por separado, y juntas recibirían menos. Acéptelo con mergeLimits "
      "(--merge-limits), o indique los límites del cliente con `customers set`."}},
    {Refusal::keys_expire, "keys_expire", ApiError::conflict,
     {"All of the owner's keys expire, and a customer could replace them. For a trial, use "
      "`customers set --expires-at`; otherwise ignoreExpiry (--ignore-expiry).",
      "Todas las claves del propietario caducan, y un cliente podría sustituirlas. Para una "
      "prueba, use `customers set --expires-at`; si no, ignoreExpiry (--ignore-expiry)."}},
    {Refusal::review_not_found, "review_not_found", ApiError::not_found,
     {"No such review exists.",
      "Esa revisión de accesos no existe."}},
    {Refusal::review_closed, "review_closed", ApiError::conflict,
     {"The review was already signed or cancelled.",
      "La revisión de accesos ya se firmó o se canceló."}},
    {Refusal::review_incomplete, "review_incomplete", ApiError::conflict,
     {"Every key needs a decision before the sign-off. Keys without one: {0}",
      "Cada clave necesita una decisión antes de firmar. Claves pendientes: {0}"}},
    {Refusal::review_not_signed, "review_not_signed", ApiError::conflict,
     {"Only a signed review has a report.",
      "Solo una revisión de accesos firmada tiene informe."}},
    {Refusal::review_too_large, "review_too_large", ApiError::conflict,
     {"A review has at most {0} keys. Limit it to an environment or a scope.",
      "Una revisión admite {0} claves como máximo. Filtre por entorno o permiso."}},
    {Refusal::too_many_reviews, "too_many_reviews", ApiError::conflict,
     {"A workspace has at most {0} open reviews. Sign or cancel one first.",
      "Puede haber {0} revisiones abiertas como máximo. Firme o cancele una."}},
    {Refusal::not_in_review, "not_in_review", ApiError::invalid_request,
     {"This key is not on the review's list: {0}",
      "Esta clave no está en la lista de la revisión: {0}"}},
    {Refusal::person_required, "person_required", ApiError::forbidden,
     {"Only a person who has signed in with single sign-on can do this.",
      "Solo puede hacerlo una persona con inicio de sesión único."}},
    {Refusal::own_request, "own_request", ApiError::forbidden,
     {"Another person must keep your own access, and any credential that comes from you: {0}",
      "Otra persona debe conservar su acceso y las credenciales que proceden de usted: {0}"}},
    {Refusal::rules_widened, "rules_widened", ApiError::conflict,
     {"The sign-on rules or edge groups were widened. Read the review again, then sign with its "
      "`rulesAsOf`.",
      "Se ampliaron las reglas de inicio de sesión o los grupos de nodos ligeros. Vuelva a leer la "
      "revisión y firme con su `rulesAsOf`."}},
    {Refusal::receipt_expired, "receipt_expired", ApiError::receipt_expired,
     {"A receipt is valid for ten minutes after its check.",
      "Un recibo es válido durante diez minutos desde su comprobación."}},
    {Refusal::check_not_recorded, "check_not_recorded", ApiError::check_not_recorded,
     {"The recorded usage doesn't cover this check. If its node hasn't reported it yet, try "
      "again later. If another refund has already taken its units, don't retry.",
      "El uso registrado no cubre esta comprobación. Si su nodo aún no la ha notificado, "
      "inténtelo más tarde. Si otro reembolso ya devolvió sus unidades, no lo reintente."}},
    {Refusal::edge_group_not_found, "edge_group_not_found", ApiError::not_found,
     {"No such edge group.",
      "No existe ese grupo de nodos ligeros."}},
    {Refusal::edge_group_name_taken, "edge_group_name_taken", ApiError::conflict,
     {"There is already an edge group named {0}.",
      "Ya existe un grupo de nodos ligeros llamado {0}."}},
    {Refusal::edge_group_has_system, "edge_group_has_system", ApiError::invalid_request,
     {"An edge group can't have the workspace `system`. Its edges always get the admin keys whose "
      "only scope is keys:verify or keys:check.",
      "Un grupo no puede tener el espacio de trabajo `system`. Sus nodos siempre reciben las "
      "claves que solo tienen keys:verify o keys:check."}},
    {Refusal::too_many_edge_groups, "too_many_edge_groups", ApiError::conflict,
     {"There can be at most {0} edge groups. Remove one first.",
      "Puede haber {0} grupos como máximo. Elimine uno primero."}},
    {Refusal::too_many_edges, "too_many_edges", ApiError::conflict,
     {"At most {0} light edges can run at once. Stop some, or forget silent ones.",
      "Puede haber {0} nodos ligeros en marcha como máximo. Detenga algunos, o descarte los que no "
      "responden."}},
    {Refusal::edge_not_found, "edge_not_found", ApiError::not_found,
     {"No such light edge is running.",
      "Ese nodo ligero no está en marcha."}},
    {Refusal::edge_not_silent, "edge_not_silent", ApiError::conflict,
     {"This edge is still in contact. Stop its process instead.",
      "Este nodo sigue en contacto. Detenga su proceso."}},
    {Refusal::edge_too_old, "edge_too_old", ApiError::conflict,
     {"The light edge {0} can't read ledger format {1}, which this needs. Upgrade or stop all "
      "older edges first; `keyledger edges list` shows them.",
      "El nodo ligero {0} no puede leer el formato {1} del registro, necesario para esto. "
      "Actualice o detenga antes los nodos antiguos; `keyledger edges list` los muestra."}},
    {Refusal::edge_run_ended, "edge_run_ended", ApiError::conflict,
     {"This run of the edge has ended. The edge must start a new one.",
      "Esta ejecución del nodo ha terminado. Debe iniciar otra."}},
    {Refusal::edge_refused, "edge_refused", ApiError::conflict,
     {"The edge's message is invalid or exceeds its group, or its ID is taken.",
      "El mensaje del nodo no es válido o excede su grupo, o su ID está en uso."}},
    {Refusal::free_environment, "free_environment", ApiError::invalid_request,
     {"The environment `{0}` is free, so its keys can't have a quota. Use a rate limit instead.",
      "El entorno `{0}` es gratuito, así que sus claves no pueden tener cuota. Use un límite de "
      "frecuencia."}},
    {Refusal::grace_unfinished, "grace_unfinished", ApiError::conflict,
     {"The group's older token works until {0}, and a group has only two. Wait, or say which ends "
      "now: set `end` (--end) to `older` or `current`. A grace of 0s ends both.",
      "El token anterior del grupo sirve hasta el {0}, y un grupo solo tiene dos. Espere, o "
      "indique cuál termina ahora: `end` (--end) con `older` o `current`. Una gracia de 0s termina "
      "ambos."}},
});
// clang-format on
static_assert(has_row_for_each_value(refusal_rows));

}  // namespace

const RefusalRow& error_row(Refusal refusal) {
    return row_in(refusal_rows, refusal);
}

}}  // namespace keyledger::http
