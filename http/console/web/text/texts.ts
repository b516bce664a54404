// Every text of the console, in English and Spanish.

import type { WebhookState } from '../types';
import { count, number } from './formats';
import { t } from './language';

const units: Record<string, [one: string, many: string]> = {
  s: t(['second', 'seconds'], ['segundo', 'segundos']),
  m: t(['minute', 'minutes'], ['minuto', 'minutos']),
  h: t(['hour', 'hours'], ['hora', 'horas']),
  d: t(['day', 'days'], ['día', 'días']),
};

// "1m" is "minute", and "30d" is "30 days".
function span(window: string): string {
  const value = parseInt(window);
  const [one, many] = units[window.slice(-1)] ?? [window, window];
  return value === 1 ? one : count(value, one, many);
}

const windows: Record<string, string> = {
  '': t('in total', 'en total'),
  day: t('per calendar day', 'por día natural'),
  week: t('per calendar week', 'por semana natural'),
  month: t('per calendar month', 'por mes natural'),
  year: t('per year', 'por año'),
};
const secretMissing = t(
  'The server lacks the signing key. Restore log.key, or replace the secret and any headers.',
  'Al servidor le falta la clave de firma. Restaurar log.key o cambiar secreto y cabeceras.',
);

export const text = {
  // # Shared texts, and signing in
  timeNow: t('Now', 'Ahora'),
  actionsCancel: t('Cancel', 'Cancelar'),
  actionsClose: t('Close', 'Cerrar'),
  actionsAgain: t('Try again', 'Reintentar'),
  actionsMore: t('Show more', 'Mostrar más'),
  actionsEdit: t('Edit', 'Editar'),
  actionsSave: t('Save changes', 'Guardar cambios'),
  nothingMatches: t('Nothing matches.', 'No hay resultados.'),
  screens: {
    overview: t('Overview', 'Resumen'),
    statements: t('Statements', 'Extractos'),
    connect: t('Connect', 'Conectar'),
    customers: t('Customers', 'Clientes'),
    keys: t('Keys', 'Claves'),
    audit: t('Who could', 'Quién podía'),
    changes: t('What happened', 'Qué ocurrió'),
    readings: t('Who read the history', 'Quién leyó el historial'),
    reports: t('Reports', 'Informes'),
    reviews: t('Reviews', 'Revisiones'),
    events: t('Events', 'Eventos'),
    workspaces: t('Workspaces', 'Espacios'),
    plans: t('Plans', 'Planes'),
    portal: t('Portal', 'Portal'),
    webhooks: t('Webhooks', 'Webhooks'),
    team: t('Team', 'Equipo'),
    admins: t('Admin keys', 'Claves de administración'),
    data: t('Data', 'Datos'),
    cluster: t('Cluster', 'Clúster'),
    cli: t('Command-line sign-in', 'Acceso desde el terminal'),
    manual: t('Manual', 'Manual'),
  },
  barMain: t('Main', 'Principal'),
  barSignedIn: t('Signed in with {key} until {time}', 'Sesión iniciada con {key} hasta las {time}'),
  barSignOut: t('Sign out', 'Cerrar sesión'),
  barLanguage: t('Language', 'Idioma'),
  barAccount: t('Account', 'Cuenta'),
  manualSite: t('As a site, with search', 'Como sitio web, con búsqueda'),
  manualServe: t(
    'The manual has no public address. To serve it on your own computer, run this in keyledger’s ' +
      'repository:',
    'El manual está en inglés y no tiene dirección pública. Para servirlo en su equipo, ejecute ' +
      'esto en el repositorio de keyledger:',
  ),
  manualLinks: t('While it runs, these links work:', 'Mientras se ejecuta, puede abrir:'),
  manualPages: {
    index: t('Contents', 'Índice'),
    'administer/console': t('Use the web console', 'Uso de la consola'),
    'build/plans': t('Plans', 'Planes'),
    'reference/glossary': t('Glossary', 'Glosario'),
  },
  manualFiles: t('As files', 'Como archivos'),
  manualInstalled: t(
    'The Debian package installs it at {path}. The tar has the same folder under {folder}.',
    'El paquete de Debian lo instala en {path}. El tar tiene la misma carpeta en {folder}.',
  ),
  formReason: t('Reason', 'Motivo'),
  formReasonHelp: t('Kept in the history.', 'Queda en el historial.'),
  signInTo: (host: string) => t(`to ${host}`, `en ${host}`),
  signInKey: t('Admin key', 'Clave de administración'),
  signInName: t('Your name', 'Nombre'),
  signInNameHelp: t(
    'Shown next to your admin key in the history, as not verified.',
    'Aparece en el historial junto a la clave, sin verificar.',
  ),
  signInSubmit: t('Sign in', 'Iniciar sesión'),
  signInWrong: t('This key is not valid.', 'Esta clave no es válida.'),
  signInNoKey: t(
    'Use the key that {command} printed, or another admin key.',
    'Sirve la clave que mostró {command}, u otra clave de administración.',
  ),
  signInNoCookie: t(
    'You are not signed in: this browser accepts no cookies from this page.',
    'No se inició la sesión: este navegador no acepta cookies de esta página.',
  ),
  signInByLink: t(
    'You opened a link that signs you in once.',
    'Este enlace inicia sesión una sola vez.',
  ),
  signInSpent: t('This link no longer works.', 'Este enlace ya no funciona.'),
  signInWithKey: t('Use an admin key', 'Usar una clave'),
  signInIdle: t(
    'You will be signed out in 2 minutes. Press any key to stay.',
    'La sesión se cierra en 2 minutos. Para seguir, pulsar cualquier tecla.',
  ),
  signInEnded: t('Your session has ended', 'La sesión ha terminado'),
  signInEndedHelp: t(
    'What you typed is still here. Sign in to continue.',
    'Lo escrito sigue aquí. Para continuar, hay que volver a iniciar sesión.',
  ),
  signInDiscard: t('Discard changes and leave', 'Descartar los cambios y salir'),
  problemUnknown: t('We don’t know whether this was saved.', 'No se sabe si esto se guardó.'),
  problemUnknownHelp: t(
    'The connection was lost. You can safely send it again: nothing happens twice.',
    'Se perdió la conexión. Se puede reenviar sin riesgo: nada ocurre dos veces.',
  ),
  problemSendAgain: t('Send it again', 'Reenviar'),
  problemForbidden: t('You are not allowed to do this.', 'No hay permiso para hacer esto.'),
  problemNotFound: t(
    'This doesn’t exist, or you may not see it.',
    'No existe, o no hay permiso para verlo.',
  ),
  problemChanged: t(
    'Somebody else has changed this in the meantime. Nothing was saved.',
    'Otra persona lo cambió entretanto. No se guardó nada.',
  ),
  problemLoad: t('Load the new version', 'Cargar la nueva versión'),
  problemBusy: t(
    'The server is receiving too many requests. Try again in a few seconds.',
    'El servidor recibe demasiadas solicitudes. Conviene reintentar en unos segundos.',
  ),
  problemUnavailable: t(
    'This node has no contact with the cluster. Nothing was changed.',
    'Este nodo no tiene contacto con el clúster. No se cambió nada.',
  ),
  problemOther: t('The server could not do this.', 'El servidor no pudo hacerlo.'),
  problemNoAnswer: t('The server does not answer.', 'El servidor no responde.'),
  problemCutOff: t(
    'This node has no contact with the cluster. What you see may be out of date.',
    'Este nodo no tiene contacto con el clúster. Los datos pueden estar desactualizados.',
  ),
  problemQuarantine: (why: string) =>
    t(
      `The ledger is in quarantine, and can’t be changed: ${why}`,
      `El registro está en cuarentena y no se puede cambiar: ${why}`,
    ),
  problemIncomplete: t(
    'This screen hasn’t loaded yet. The connection may be down.',
    'Esta pantalla aún no se cargó. Puede que no haya conexión.',
  ),
  problemBroken: t('This screen has stopped working.', 'Esta pantalla dejó de funcionar.'),
  problemBrokenHelp: t(
    'The rest of the console still works. Load the page again to come back here.',
    'El resto de la consola sigue funcionando. Para volver aquí, recargar la página.',
  ),
  problemReload: t('Load again', 'Recargar'),
  problemRules: {
    has_warnings: t('Nothing was saved.', 'No se ha guardado nada.'),
    last_administrator: t(
      'No other administrator key can replace this one. Create one first.',
      'Ninguna otra clave de administrador puede sustituir a esta. Antes hay que crear una.',
    ),
    scopes_would_grant_all: t(
      'Without scopes this key would have full access.',
      'Sin permisos elegidos, esta clave tendría acceso total.',
    ),
  } as Record<string, string>,
  statuses: {
    active: t('Active', 'Activa'),
    suspended: t('Suspended', 'Suspendida'),
    expired: t('Expired', 'Caducada'),
    revoked: t('Revoked', 'Revocada'),
    pending: t('Not valid yet', 'Aún no válida'),
  },
  statusEnds: (when: string) => t(`Expires ${when}`, `Caduca ${when}`),
  countKeys: (value: number) => t(count(value, 'key', 'keys'), count(value, 'clave', 'claves')),
  system: t('the server', 'el servidor'),
  whoClaims: (name: string) =>
    t(`signed in as “${name}”, not verified`, `sesión iniciada como «${name}», sin verificar`),
  whoInPortal: t(
    'for a customer in the portal, name not verified',
    'para un cliente en el portal, nombre sin verificar',
  ),
  whoAnonymous: t('Anonymous', 'Anónimo'),
  whoUnknown: t('admin key or session', 'clave de administración o sesión'),
  problemLacksScope: (scope: string) =>
    t(
      `For this page, your admin key also needs the scope ${scope}.`,
      `Para esta página, la clave también necesita el permiso ${scope}.`,
    ),
  momentPast: t('Past', 'Pasado'),
  momentChoose: t('Show keys as they were on', 'Mostrar las claves como estaban el'),
  momentGo: t('Go to this moment', 'Ir a este momento'),
  momentShowing: (time: string) =>
    t(
      `Keys are shown as they were on ${time}. Nothing can be changed here.`,
      `Las claves se muestran como estaban el ${time}. No se pueden cambiar.`,
    ),
  momentBack: t('Back to now', 'Volver al presente'),
  span,
  sections: {
    overview: t('Overview', 'Resumen'),
    customers: t('Customers', 'Clientes'),
    keys: t('Keys', 'Claves'),
    audit: t('Audit', 'Auditoría'),
    settings: t('Settings', 'Ajustes'),
  },
  rangePeriods: {
    today: t('Today', 'Hoy'),
    days7: t('Last 7 days', 'Últimos 7 días'),
    days30: t('Last 30 days', 'Últimos 30 días'),
    days90: t('Last 90 days', 'Últimos 90 días'),
    month: t('This month', 'Este mes'),
    lastMonth: t('Last month', 'El mes pasado'),
    lastQuarter: t('Last quarter', 'El trimestre pasado'),
    year: t('This year', 'Este año'),
  },

  // # The list of keys, a new key, and its token
  keysTitle: t('API keys', 'Claves de API'),
  keysWorkspace: t('Workspace', 'Espacio'),
  keysCreate: t('New API key', 'Nueva clave de API'),
  keysSearch: t('Search keys', 'Buscar claves'),
  keysPlaceholder: t('Name, owner, ID or hint; or paste keys', 'Nombre, propietario, ID o claves'),
  keysOptions: t('Options', 'Opciones'),
  keysStatus: t('Status', 'Estado'),
  keysEnvironment: t('Environment', 'Entorno'),
  keysAnyEnvironment: t('Any environment', 'Cualquier entorno'),
  keysExpiring: t('Expiring within 7 days', 'Caducan en 7 días'),
  keysUnused: t('Unused for 90 days', 'Sin uso en 90 días'),
  keysStale: t('Not rotated for 6 months', 'Sin rotar en 6 meses'),
  keysClear: t('Clear filters', 'Quitar filtros'),
  keysCaption: (workspace: string) =>
    t(`API keys of ${workspace}`, `Claves de API de ${workspace}`),
  keysName: t('Name', 'Nombre'),
  keysKey: t('Key', 'Clave'),
  keysOwner: t('Owner', 'Propietario'),
  keysScopes: t('Scopes', 'Permisos'),
  keysLastUsed: t('Last used', 'Último uso'),
  keysOldSystem: t('according to the old system', 'según el sistema anterior'),
  keysFullAccess: t('Full access', 'Acceso total'),
  keysNoScopes: t('None', 'Ninguno'),
  keysErased: t('Name erased', 'Nombre borrado'),
  keysSelected: (value: number) =>
    t(
      `${count(value, 'key', 'keys')} selected`,
      count(value, 'clave seleccionada', 'claves seleccionadas'),
    ),
  keysFound: (value: number, more: boolean) =>
    t(
      more ? `The first ${number(value)} keys` : count(value, 'key', 'keys'),
      more ? `Las primeras ${number(value)} claves` : count(value, 'clave', 'claves'),
    ),
  keysEmptyTitle: t('No keys yet', 'Aún no hay claves'),
  keysEmpty: (workspace: string) =>
    t(
      `A key lets a program use the ${workspace} API. Choose what it may do. ` +
        'Its token is shown only once.',
      `Con una clave, un programa usa la API de ${workspace}. El token se muestra una sola vez.`,
    ),
  keysEmptyAuditor: t(
    'Nobody has created a key in this workspace.',
    'Nadie ha creado claves en este espacio.',
  ),
  keysNoMatchTitle: t('No key matches', 'Ninguna clave coincide'),
  keysNoMatch: t(
    'Change the search or remove a filter.',
    'Se puede cambiar la búsqueda o quitar un filtro.',
  ),
  keysNoWorkspace: t(
    'A workspace holds the keys of one product.',
    'Un espacio contiene las claves de un producto.',
  ),
  keysTerminal: t('Or from a terminal', 'O desde un terminal'),
  keysTokenFound: t(
    'This token belongs to the key {key}.',
    'Este token pertenece a la clave {key}.',
  ),
  keysTokenReplaced: t(
    'This is a replaced token of {key}. It is no longer accepted.',
    'Es un token ya sustituido de {key}. Ya no se acepta.',
  ),
  keysTokenUnknown: t(
    'No key that you may see has this token.',
    'Ninguna clave visible tiene este token.',
  ),
  keysTokenPrivate: t(
    'The token was not sent: the browser looked up its digest.',
    'El token no se envió: el navegador buscó solo su huella.',
  ),
  keysTokenSent: t(
    'Some imported keys have no digest yet, so the server got the token. It keeps no copy.',
    'Hay claves importadas sin huella: el servidor recibió el token, y no lo guarda.',
  ),
  keysAsOwner: t('Search for an owner of this name', 'Buscar un propietario con este nombre'),
  newKeyOwnerHelp: t(
    'Your own ID of the customer or team',
    'El ID propio del cliente o del equipo',
  ),
  newKeyAccess: t('Access', 'Acceso'),
  newKeySome: t('Only these scopes', 'Solo estos permisos'),
  newKeyLimitedTo: (scopes: string) =>
    t(
      `A key for this resource can have only ${scopes}.`,
      `Una clave para este recurso solo admite ${scopes}.`,
    ),
  newKeyFullHelp: t(
    'The key may do everything, including what you add later.',
    'La clave permite todo, también lo que se añada más adelante.',
  ),
  newKeyScopesHelp: t('Separated by spaces or commas', 'Separados por espacios o comas'),
  newKeyFind: t('Find a scope', 'Buscar un permiso'),
  newKeyChooseScope: t('Choose at least one scope.', 'Hay que elegir al menos un permiso.'),
  newKeyExpires: t('Expires', 'Caduca'),
  newKeyDays30: t('30 days', '30 días'),
  newKeyYear: t('1 year', '1 año'),
  newKeyOnDate: t('Date…', 'Fecha…'),
  newKeyNever: t('Never', 'Nunca'),
  newKeyDate: t('Expiry date', 'Fecha de caducidad'),
  newKeyMore: t('Limits, addresses and resource', 'Límites, direcciones y recurso'),
  newKeyRate: (window: string) => t(`Requests per ${window}`, `Solicitudes por ${window}`),
  newKeyRateDefault: t('Limit of the environment', 'Límite del entorno'),
  newKeyNoLimit: t('No limit', 'Sin límite'),
  newKeyAddresses: t('Allowed addresses', 'Direcciones permitidas'),
  newKeyAddressesHelp: t('Separated by spaces or commas', 'Separadas por espacios o comas'),
  newKeyResource: t('Only for one resource', 'Solo para un recurso'),
  newKeyResourceHelp: t('As kind/ID', 'Como tipo/ID'),
  newKeyResourceWrong: t(
    'Enter a kind and an ID with a slash between them, such as campaign/81.',
    'Escribir un tipo y un ID separados por una barra, como campaign/81.',
  ),
  newKeyWill: t('This key will', 'Esta clave'),
  newKeyUse: (scopes: string) => t(`have the scopes ${scopes}`, `tiene los permisos ${scopes}`),
  newKeyUseOne: (scope: string) => t(`have the scope ${scope}`, `tiene el permiso ${scope}`),
  newKeyEverything: t('have full access', 'tiene acceso total'),
  newKeyNothingYet: t('have no access yet', 'aún no tiene acceso'),
  newKeyWork: t('work in {environment} until {date}', 'funciona en {environment} hasta el {date}'),
  newKeyWorkForever: t(
    'work in {environment} until somebody revokes it',
    'funciona en {environment} hasta que alguien la revoque',
  ),
  newKeyJoin: (account: string) =>
    t(`Put this key in ${account}`, `Incluir esta clave en ${account}`),
  newKeyShare: t('share the limits of {account}', 'comparte los límites de {account}'),
  newKeyBelong: t('belong to {owner}', 'pertenece a {owner}'),
  newKeySubmit: t('Create key', 'Crear clave'),
  newKeyCurl: t('Copy as curl', 'Copiar como curl'),
  revealTitle: t('Store this token now', 'Guardar este token ahora'),
  revealHelp: t(
    'It is shown only this once. keyledger keeps just its digest.',
    'Se muestra solo esta vez. keyledger conserva únicamente su huella.',
  ),
  revealExpired: t(
    'This key has expired, so the token is denied. Give the key a later expiry.',
    'La clave caducó y el token se deniega. Amplíe su caducidad.',
  ),
  revealSuspended: t(
    'This key is suspended, so the token is denied until you resume it.',
    'La clave está suspendida: el token se deniega hasta que la reanude.',
  ),
  revealPending: t(
    'The token is denied until the key’s start time.',
    'El token se deniega hasta la fecha de inicio de la clave.',
  ),
  revealAccount: t(
    'The token is denied until you resume or extend the key’s customer or account.',
    'El token se deniega hasta que reanude o prorrogue el cliente o la cuenta de la clave.',
  ),
  revealLabel: t('The new token', 'El nuevo token'),
  revealCopy: t('Copy token', 'Copiar token'),
  revealManual: t(
    'The browser did not allow copying. The text is selected: press Ctrl+C or ⌘C.',
    'El navegador no permitió copiar. El texto está seleccionado: pulsar Ctrl+C o ⌘C.',
  ),
  revealTry: t('Try it', 'Probarla'),
  revealWaiting: t('Waiting for the first use…', 'A la espera del primer uso…'),
  revealUsed: t('It works: the key was just used.', 'Funciona: la clave se acaba de usar.'),
  revealDone: t('I have stored the token', 'El token está guardado'),
  revealLeave: t(
    'Have you stored it? It can’t be shown again.',
    '¿Está guardado? No se puede volver a mostrar.',
  ),
  revealLostTitle: t(
    'The key was created, but its token was lost on the way',
    'La clave se creó, pero su token se perdió por el camino',
  ),
  revealLost: t(
    'The connection broke before the answer arrived. Create a new token to use the key.',
    'La conexión se cortó antes de la respuesta. Para usar la clave hace falta otro token.',
  ),
  revealLostAction: t('Create a new token', 'Crear otro token'),
  keysFlags: {
    neverExpires: t(['Never expires', 'Has an expiry'], ['Sin caducidad', 'Con caducidad']),
    fullAccess: t(['Full access', 'Limited access'], ['Acceso total', 'Acceso limitado']),
    refused: t(['Being denied', 'Not being denied'], ['Con denegaciones', 'Sin denegaciones']),
    revokedTried: t(
      ['Revoked, still tried', 'Not tried since revocation'],
      ['Revocada, con intentos', 'Sin intentos tras revocarla'],
    ),
    oldSecretInUse: t(
      ['Old token in use', 'No old token in use'],
      ['Token anterior en uso', 'Sin token anterior en uso'],
    ),
    hasAccount: t(['In an account', 'Without an account'], ['En una cuenta', 'Sin cuenta']),
  } as Record<string, [yes: string, no: string] | undefined>,
  keysFilters: {
    owner: t('Owner', 'Propietario'),
    account: t('Customer', 'Cliente'),
    plan: t('Plan', 'Plan'),
    scope: t('Scope', 'Permiso'),
    ids: t('IDs', 'ID'),
    unusedSince: t('Unused since', 'Sin uso desde'),
    usedSince: t('Used since', 'Con uso desde'),
    expiresBefore: t('Expires before', 'Caduca antes de'),
    rotatedBefore: t('Not rotated since', 'Sin rotar desde'),
  } as Record<string, string | undefined>,
  keysQuotaFrom: (percent: string) => t(`Quota ${percent}% used`, `Cuota al ${percent} %`),
  keysUnusedDays: t('Days unused', 'Días sin uso'),
  keysAnyScope: t('Any scope', 'Cualquier permiso'),
  keysShownOf: (shown: number, total: number) =>
    t(
      `The first ${number(shown)} keys of ${number(total)}`,
      `Las primeras ${number(shown)} claves de ${number(total)}`,
    ),
  keysNewestFirst: t('Show newest first', 'Ver primero las más nuevas'),
  keysByTraffic: t('Rank by traffic', 'Clasificar por tráfico'),
  keysWeek: t('Checks, 7 days', 'Uso, 7 días'),
  keysWeekUnknown: t('Unavailable', 'No disponible'),
  healthUsedUp: t('Quota used up', 'Cuota agotada'),
  healthOfAccount: t('Shared by the account', 'Común a la cuenta'),
  healthAccountExpired: t('Customer expired', 'Cliente caducado'),
  healthAccountClosed: t('Customer closed', 'Cliente dado de baja'),
  healthAccountSuspended: t('Account suspended', 'Cuenta suspendida'),
  pasteOpen: t('Paste a list…', 'Pegar una lista…'),
  pasteTitle: t('Find keys from a list', 'Buscar las claves de una lista'),
  pasteField: t('IDs or tokens', 'ID o tokens'),
  pasteHelp: t(
    'Use any separator, or paste a table or a log. The server looks the tokens up without ' +
      'storing them. The keys found replace your selection.',
    'Vale cualquier separador, una tabla o un registro. El servidor busca los tokens sin ' +
      'guardarlos. Las claves encontradas sustituyen a la selección.',
  ),
  pasteFind: t('Find keys', 'Buscar claves'),
  pasteTooLong: (most: number) =>
    t(
      `The list is too long. Paste up to ${number(most)} keys at a time, without other columns.`,
      `La lista es demasiado larga. Se admiten hasta ${number(most)} claves, sin otras columnas.`,
    ),
  pasteFound: (keys: number) =>
    t(
      `Found ${count(keys, 'key', 'keys')} from your list`,
      count(keys, 'clave encontrada', 'claves encontradas'),
    ),
  pasteRevoked: (keys: number) =>
    t(`Already revoked: ${number(keys)}.`, `Ya revocadas: ${number(keys)}.`),
  pasteRepeated: (entries: number) =>
    t(`Duplicates: ${number(entries)}.`, `Repetidas: ${number(entries)}.`),
  pasteIgnored: (words: number) =>
    t(`Other words ignored: ${number(words)}.`, `Otras palabras omitidas: ${number(words)}.`),
  pasteMissing: (entries: number, workspace: string) =>
    t(
      `${count(entries, 'entry was', 'entries were')} not found in ${workspace}`,
      `${count(entries, 'entrada no se encontró', 'entradas no se encontraron')} en ${workspace}`,
    ),
  pasteMissingHelp: t(
    'Check for typing errors, or try another workspace. Tokens are shortened here.',
    'Pueden tener erratas o ser de otro espacio. Los tokens se ven abreviados.',
  ),
  pasteLine: (line: number) => t(`Line ${line}`, `Línea ${line}`),
  pasteLeave: t('Back to the list', 'Volver a la lista'),
  manyOpen: {
    suspend: t('Suspend…', 'Suspender…'),
    resume: t('Resume…', 'Reanudar…'),
    expire: t('Set expiry…', 'Caducidad…'),
    revoke: t('Revoke…', 'Revocar…'),
  },
  manyDo: {
    suspend: t('Suspend', 'Suspender'),
    resume: t('Resume', 'Reanudar'),
    expire: t('Set the expiry of', 'Fijar la caducidad de'),
    revoke: t('Revoke', 'Revocar'),
  },
  manyHelp: {
    suspend: t(
      'Their requests are denied until somebody resumes them. They keep their tokens.',
      'Sus solicitudes se deniegan hasta que alguien las reanude. Conservan sus tokens.',
    ),
    resume: t(
      'These suspended keys work again, unless they have expired.',
      'Estas claves suspendidas vuelven a funcionar, salvo que hayan caducado.',
    ),
    expire: t(
      'This replaces the expiry of each key, even if it was earlier.',
      'Se sustituye la caducidad de cada clave, aunque fuera anterior.',
    ),
    revoke: t(
      'Requests are denied at once, and this can’t be undone.',
      'Sus solicitudes se deniegan de inmediato. No se puede deshacer.',
    ),
  },
  manyRevived: (keys: number) =>
    t(
      `${count(keys, 'expired key', 'expired keys')} will work again.`,
      `${count(keys, 'clave caducada volverá', 'claves caducadas volverán')} a funcionar.`,
    ),
  manyProgress: (done: number, total: number) =>
    t(
      `${number(done)} of ${number(total)} keys done.`,
      `${number(done)} de ${number(total)} claves procesadas.`,
    ),
  manyRest: t('The others stay selected.', 'Las demás siguen seleccionadas.'),
  manyChanged: (changed: number, same: number) =>
    t(
      `Changed ${count(changed, 'key', 'keys')}.` +
        (same ? ` ${number(same)} needed no change.` : ''),
      `${count(changed, 'clave modificada', 'claves modificadas')}.` +
        (same ? ` Sin cambios: ${number(same)}.` : ''),
    ),
  manyNotEverywhere: (nodes: string) =>
    t(
      `These nodes may still accept the keys for a while: ${nodes}.`,
      `Estos nodos aún pueden aceptar las claves durante un tiempo: ${nodes}.`,
    ),
  metadataOpen: t('Metadata…', 'Metadatos…'),
  metadataTitle: (name: string) => t(`Metadata of ${name}`, `Metadatos de ${name}`),
  metadataHelp: t(
    'A JSON object of up to 8 KiB, which each successful check returns. The key’s holder can ' +
      'read it. Setting a field to null removes it.',
    'Un objeto JSON de hasta 8 KiB, que se devuelve en cada comprobación correcta. El titular de ' +
      'la clave puede leerlo. Un campo puesto a null se elimina.',
  ),
  metadataFaults: {
    syntax: t(
      'Enter a JSON object, such as {"tier": "gold"}.',
      'Debe ser un objeto JSON, como {"nivel": "oro"}.',
    ),
    inexact: t(
      'The browser would round a number with more than 15 digits. Set it through the API.',
      'El navegador redondearía un número de más de 15 cifras. Hay que usar la API.',
    ),
  },
  manyLifetime: (lifetime: string, name: string, latest: string) =>
    t(
      `This workspace limits a token’s lifetime to ${lifetime}. ${name} has the oldest token, ` +
        `and must expire by ${latest}.`,
      `Este espacio limita la vida de un token a ${lifetime}. ${name} tiene el más antiguo, ` +
        `y debe caducar a más tardar el ${latest}.`,
    ),
  keysOwnQuota: (percent: string) =>
    t(`Own quota at ${percent}% or more`, `Cuota propia al ${percent} % o más`),

  // # The page of a key and its dialogs
  keyRotate: t('Rotate…', 'Rotar…'),
  keyRetire: t('End now…', 'Terminar ahora…'),
  keyRetired: (event: string) =>
    t(
      `No node accepts the old token any more. Event ${event}.`,
      `Ningún nodo acepta ya el token anterior. Evento ${event}.`,
    ),
  keySuspend: t('Suspend…', 'Suspender…'),
  keyResume: t('Resume', 'Reanudar'),
  keyRevoke: t('Revoke…', 'Revocar…'),
  keySecrets: t('Tokens', 'Tokens'),
  keySince: t('created {time}', 'creado {time}'),
  keyEnds: t('ends {time}', 'termina {time}'),
  keyEnded: t('ended {time}', 'terminó {time}'),
  keyCurrent: t('Current', 'Actual'),
  keyUsage: t('Usage', 'Uso'),
  keyDay: t('24 hours', '24 horas'),
  keyWeek: t('7 days', '7 días'),
  keyQuarter: t('90 days', '90 días'),
  keyPeriod: t('Period', 'Período'),
  keyChecks: (value: number) =>
    t(count(value, 'check', 'checks'), count(value, 'consulta', 'consultas')),
  keyRefused: (value: number) =>
    t(`${number(value)} denied`, count(value, 'denegada', 'denegadas')),
  keyAllAllowed: t('none denied', 'ninguna denegada'),
  keyNotUsed: t('Not used in this period', 'Sin uso en este período'),
  keyTable: t('Show as a table', 'Mostrar como tabla'),
  keyGroups: t('Show by token and scope', 'Mostrar por token y permiso'),
  keyGroupScope: t('Scope asked for', 'Permiso pedido'),
  keyGroupNoScope: t('None', 'Ninguno'),
  keyGroupsSince: (time: string) => t(`Counted since ${time}.`, `Contado desde el ${time}.`),
  keyDetailsFrom: (day: string) =>
    t(
      `The retention rule has removed hourly numbers from before ${day}.`,
      `La regla de conservación eliminó las cifras por hora anteriores al ${day}.`,
    ),
  keyTime: t('Time', 'Hora'),
  keyAllowed: t('Allowed', 'Aceptadas'),
  keyRefusedHead: t('Denied', 'Denegadas'),
  keyNoOwnLimit: t('None of its own', 'Sin límite propio'),
  keyRateLimit: t('Rate limit', 'Límite de frecuencia'),
  keyRate: (limit: string, window: string) =>
    t(`${limit} per ${window}`, `${limit} cada ${window}`),
  keyQuota: t('Quota', 'Cuota'),
  keyUsed: (used: string, limit: string) =>
    t(`${used} of ${limit} used`, `${used} de ${limit} usadas`),
  keyQuotaLeft: t('Quota used', 'Cuota usada'),
  keyAnywhere: t('Any', 'Todas'),
  keyResource: t('Resource', 'Recurso'),
  keyId: t('ID', 'ID'),
  keyCreated: t('Created', 'Creada'),
  keyMetadata: t('Metadata', 'Metadatos'),
  keyEditTitle: (name: string) => t(`Edit ${name}`, `Editar ${name}`),
  keySaved: (name: string) => t(`${name} was changed.`, `${name}: cambios guardados.`),
  keyResumed: (name: string) => t(`${name} works again.`, `${name} vuelve a funcionar.`),
  keySuspended: (name: string) =>
    t(
      `${name} is suspended. No node accepts it.`,
      `${name} está suspendida. Ningún nodo la acepta.`,
    ),
  keyRevoked: (name: string, event: string) =>
    t(
      `No node accepts ${name} any more. Event ${event}.`,
      `Ningún nodo acepta ya ${name}. Evento ${event}.`,
    ),
  keyRevokedMany: (value: number, event: string) =>
    t(
      `No node accepts the ${count(value, 'key', 'keys')} any more. Event ${event}.`,
      `Ningún nodo acepta ya ${value === 1 ? 'la clave' : `las ${value} claves`}. Evento ${event}.`,
    ),
  keyEverywhereBy: (time: string) =>
    t(`All will deny it by ${time}.`, `Todos la denegarán a más tardar el ${time}.`),
  keyNotEverywhere: (name: string, nodes: string) =>
    t(
      `${name} is revoked, but these nodes may still accept it for a while: ${nodes}.`,
      `${name} está revocada, pero estos nodos quizás la acepten un tiempo: ${nodes}.`,
    ),
  keyOutcomes: {
    revoked: t('revoked or replaced', 'revocada o sustituida'),
    suspended: t('suspended', 'suspendida'),
    pending: t('not valid yet', 'aún no válida'),
    expired: t('expired', 'caducada'),
    wrong_workspace: t('wrong workspace', 'otro espacio'),
    wrong_environment: t('wrong environment', 'otro entorno'),
    ip_not_allowed: t('address not allowed', 'dirección no permitida'),
    origin_not_allowed: t('origin not allowed', 'origen no permitido'),
    wrong_resource: t('wrong resource', 'otro recurso'),
    insufficient_scope: t('missing scope', 'falta un permiso'),
    rate_limited: t('too many requests', 'demasiadas solicitudes'),
    quota_exceeded: t('quota exceeded', 'cuota superada'),
  } as Record<string, string>,
  dialogsRotateTitle: (name: string) => t(`Rotate ${name}`, `Rotar ${name}`),
  dialogsRotateHelp: t(
    'The key gets a new token. How long should the old one, {hint}, still be accepted?',
    'Se crea un token nuevo. ¿Cuánto tiempo se acepta aún el anterior, {hint}?',
  ),
  dialogsGrace: t('The old token ends', 'El token anterior termina'),
  dialogsHour: t('1 hour', '1 hora'),
  dialogsEndsNow: t(
    'Programs that still use the old token are denied at once.',
    'Los programas con el token anterior se deniegan de inmediato.',
  ),
  dialogsEndsAt: t('It ends {time}.', 'Termina {time}.'),
  dialogsLastUse: t('It was last used {time}.', 'Último uso: {time}.'),
  dialogsNeverUsed: t('It has never been used.', 'No se ha usado nunca.'),
  dialogsRotate: t('Rotate key', 'Rotar clave'),
  dialogsRetireTitle: (value: number) =>
    t(
      value === 1 ? 'End the old token now?' : `End the ${value} old tokens now?`,
      value === 1 ? '¿Terminar el token anterior?' : `¿Terminar ${value} tokens anteriores?`,
    ),
  dialogsRetire: t('End now', 'Terminar ahora'),
  dialogsSuspendTitle: (name: string) => t(`Suspend ${name}`, `Suspender ${name}`),
  dialogsSuspendHelp: t(
    'Its requests are denied until somebody resumes it. It keeps its token.',
    'Sus solicitudes se deniegan hasta que alguien la reanude. Conserva su token.',
  ),
  dialogsSuspend: t('Suspend key', 'Suspender clave'),
  dialogsRevokeTitle: (name: string) =>
    t(`Revoke ${name} permanently?`, `¿Revocar ${name} definitivamente?`),
  dialogsRevokeHelp: t(
    'Requests are denied at once, and this can’t be undone.',
    'Sus solicitudes se deniegan de inmediato. No se puede deshacer.',
  ),
  dialogsRevoke: t('Revoke key', 'Revocar clave'),
  dialogsInstead: t('Suspend instead', 'Solo suspender'),
  dialogsLastDay: t('Last 24 hours', 'Últimas 24 horas'),
  dialogsReasons: t(
    ['Leaked', 'Owner left', 'Replaced', 'Unused'],
    ['Filtrada', 'Baja del propietario', 'Sustituida', 'Sin uso'],
  ),
  dialogsOtherReason: t('Other…', 'Otro…'),
  dialogsType: t(
    'It is in use. Type {name} to confirm',
    'Está en uso. Para confirmar, escribir {name}',
  ),
  dialogsWaiting: t(
    'Waiting until every node denies it. This takes up to a minute if a node is down…',
    'Esperando a que todos los nodos la denieguen. Si uno está caído, hasta un minuto…',
  ),
  dialogsRevokeManyTitle: (value: number) =>
    t(
      `Revoke ${count(value, 'key', 'keys')} permanently?`,
      `¿Revocar ${count(value, 'clave', 'claves')} definitivamente?`,
    ),
  dialogsRevokeMany: (value: number) =>
    t(`Revoke ${count(value, 'key', 'keys')}`, `Revocar ${count(value, 'clave', 'claves')}`),
  dialogsTypeMany: t(
    'Some were used in the last 24 hours. Type {name} to confirm',
    'Algunas se usaron en las últimas 24 horas. Para confirmar, escribir {name}',
  ),
  whyAsk: t('Why?', '¿Por qué?'),
  whyTitle: t('Why checks are denied', 'Por qué se deniegan consultas'),
  whyScopes: t('Scopes asked for', 'Permisos pedidos'),
  whyAddress: t('Address of the client', 'Dirección del cliente'),
  whySecret: t('Token', 'Token'),
  whyCheck: t('Check', 'Comprobar'),
  whyPasses: t(
    'Such a check passes now, if it stays within the rate limits and the quota.',
    'Una consulta así se acepta ahora, si no supera los límites ni la cuota.',
  ),
  whyOthersPass: t(
    'Other checks pass now, if they stay within the rate limits and the quota.',
    'Las demás consultas se aceptan ahora, si no superan los límites ni la cuota.',
  ),
  whyMeterSpent: (meter: string, quota: string) =>
    t(
      `Checks that use the meter ${meter} are denied: the quota ${quota} has nothing left.`,
      `Las consultas que usan el medidor ${meter} se deniegan: la cuota ${quota} se agotó.`,
    ),
  whyCapped: (units: number) =>
    t(
      `The customer’s own cap allows an overage of only ${number(units)}.`,
      `El tope del propio cliente solo permite un exceso de ${number(units)}.`,
    ),
  whyRefused: (reason: string) =>
    t(`Such a check is denied now: ${reason}.`, `Una consulta así se deniega ahora: ${reason}.`),
  whyRecently: (causes: string) =>
    t(
      `But checks of this key were denied in the last 5 minutes: ${causes}.`,
      `Pero en los últimos 5 minutos se denegaron consultas de esta clave: ${causes}.`,
    ),
  whyApplies: t('Applies', 'Se da'),
  whyEvent: t('Setting, and who changed it last', 'Ajuste y quién lo cambió por última vez'),
  whyResults: {
    passed: t('No', 'No'),
    failed: t('Yes', 'Sí'),
    not_asked: t('Not asked', 'No se pide'),
    not_reached: t('Not reached', 'Sin evaluar'),
  },

  // # The recent checks of a key or customer
  recentTitle: t('Recent checks', 'Consultas recientes'),
  recentOnlyDenied: t('Only denied', 'Solo denegadas'),
  recentResult: t('Result', 'Resultado'),
  recentScope: t('Scope', 'Permiso'),
  recentCost: t('Cost', 'Coste'),
  recentAllowed: t('Allowed', 'Aceptada'),
  recentDenied: t('Denied', 'Denegada'),
  recentVarious: t('Various', 'Varios'),
  recentDerived: t('Derived from the token', 'Derivado del token'),
  recentFirst: t('First of these checks', 'Primera de estas consultas'),
  recentRecorded: t('Recorded', 'Registrado'),
  recentNone: t('No checks are on record.', 'No hay consultas registradas.'),
  recentNoneDenied: t('No denials are on record.', 'No hay denegaciones registradas.'),
  recentNoneYet: t(
    'The newest events hold none. Show more to search older ones.',
    'No hay ninguna en los últimos eventos. «Mostrar más» busca en los anteriores.',
  ),
  recentGap: (from: string, until: string) =>
    t(
      `Checks may be missing between ${from} and ${until}.`,
      `Pueden faltar consultas entre ${from} y ${until}.`,
    ),
  recentRemoved: (day: string) =>
    t(
      `The retention rule has removed single checks from before ${day}.`,
      `La regla de conservación eliminó las consultas individuales anteriores al ${day}.`,
    ),

  // # Quotas, credits, accounts and allowed origins
  quotaPer: (window: string) => windows[window] ?? t(`per ${span(window)}`, `cada ${span(window)}`),
  quotaZone: t('Time zone', 'Zona horaria'),
  quotaZoneHelp: t(
    'Each period starts at midnight in this time zone.',
    'Cada período empieza a medianoche en esta zona horaria.',
  ),
  // NaN is unlimited.
  quotaOverage: (units: number) =>
    units
      ? t(`overage up to ${number(units)}`, `exceso de hasta ${number(units)}`)
      : t('unlimited overage', 'exceso ilimitado'),
  healthInOverage: t('In overage', 'Con exceso'),
  overdraft: t('Overdraft', 'Descubierto'),
  overdraftHelp: t(
    'For faster checks, each node may allow this many units before it reports them. With 0, the ' +
      'limit is exact.',
    'Para responder antes, cada nodo puede permitir estas unidades antes de notificarlas. Con 0, ' +
      'el límite es exacto.',
  ),
  overdraftForm: t(
    'Enter a whole number or a percentage, such as 1%.',
    'Escriba un número entero o un porcentaje, como 1%.',
  ),
  overdraftMeaning: t(
    'Makes checks faster. It doesn’t raise the quota.',
    'Acelera las consultas. No aumenta la cuota.',
  ),
  quotaSpent: t(
    'Quota used up: checks that cost units are denied.',
    'Cuota agotada: se deniegan las consultas que cuestan unidades.',
  ),
  quotaRemaining: t('Remaining', 'Disponible'),
  quotaResets: t('Resets', 'Se reinicia'),
  quotaCredits: t('Credits', 'Créditos'),
  quotaDebt: t('Debt', 'Deuda'),
  changeCredited: t('Credits added', 'Créditos añadidos'),
  changeCharged: t('Charged', 'Cargo'),
  changeRefunded: t('Refunded', 'Reembolso'),
  changeDebtPaid: t('Debt paid', 'Deuda saldada'),
  changeAdjusted: t('Statement adjusted', 'Extracto ajustado'),
  historyUses: t('Billing events (not verified)', 'Eventos de facturación (sin verificar)'),
  accountsTitle: t('Accounts', 'Cuentas'),
  accountsFind: t('Find an account', 'Buscar una cuenta'),
  accountsNone: t('None', 'Ninguna'),
  accountsShared: (owner: string) =>
    t(
      `Created by the portal for the keys of ${owner}`,
      `Creada por el portal para las claves de ${owner}`,
    ),
  keyOldHint: t('Imported token', 'Token importado'),
  keyImported: t('Imported', 'Importada'),
  keyOldHash: t('Imported hash', 'Hash importado'),
  keyOrigins: t('Allowed origins', 'Orígenes permitidos'),
  keyOriginsHelp: t(
    'For a public key in web pages or apps. Set a rate limit too.',
    'Para una clave pública en páginas web o apps. Conviene un límite de frecuencia.',
  ),
  whyOrigin: t('Origin', 'Origen'),
  workspacesLifetime: t('Maximum key lifetime', 'Vigencia máxima de las claves'),
  newKeyMax: (lifetime: string) => t(`Maximum (${lifetime})`, `Máximo (${lifetime})`),

  // # What events did, and the history of a key
  eventTypes: {
    KeyCreated: t('Created', 'Creación'),
    KeyScoped: t('Scopes changed', 'Cambio de permisos'),
    KeyChanged: t('Settings changed', 'Cambio de ajustes'),
    KeyRotated: t('Rotated', 'Rotación'),
    KeyRehashed: t('Imported hash replaced', 'Hash importado sustituido'),
    KeySuspended: t('Suspended', 'Suspensión'),
    KeyResumed: t('Resumed', 'Reactivación'),
    KeyRevoked: t('Revoked', 'Revocación'),
    KeysUsed: t('Checked', 'Consultas'),
    WorkspaceCreated: t('Workspace created', 'Creación del espacio'),
    WorkspaceChanged: t('Workspace changed', 'Cambio del espacio'),
    PlanSet: t('Plan created, changed or deleted', 'Alta, cambio o baja de un plan'),
    UsageGap: t('Some checks were not recorded', 'Faltan consultas en el registro'),
    lostHistory: t('Restored: changes may be lost', 'Restauración: pueden faltar cambios'),
    FormatRaised: t('Format upgraded', 'Formato actualizado'),
    SettingsStated: t('Server settings', 'Ajustes del servidor'),
    LedgerStarted: t('Server started', 'Arranque del servidor'),
    LedgerStopped: t('Server stopped', 'Parada del servidor'),
    RequestAnswered: t('Request', 'Solicitud'),
    HistoryRead: t('History read', 'Lectura del historial'),
    StreamHeadsSealed: t('Key histories sealed', 'Sellado de los historiales'),
    LogKeyRotated: t('Signing key replaced', 'Cambio de la clave de firma'),
    TablesDigest: t('Digest of the current state recorded', 'Resumen del estado actual'),
    NodeAdded: t('Node added', 'Alta de un nodo'),
    NodeRemoved: t('Node removed', 'Baja de un nodo'),
    QuotaLeased: t('Quota reserved by a node', 'Cuota reservada por un nodo'),
    QuotaReturned: t('Unused quota returned by a node', 'Cuota devuelta por un nodo'),
    QuotaRecounted: t('Quota recounted', 'Recuento de la cuota'),
    RetentionSet: t('Retention rule changed', 'Cambio de la regla de conservación'),
    UsageSummarized: t('Checks summarized', 'Resumen de consultas'),
    StatementsPosted: t('Statements recorded', 'Extractos registrados'),
    DetailsRemoved: t('Old details removed', 'Eliminación de detalles antiguos'),
    EventsArchived: t('Archive confirmed', 'Archivo confirmado'),
    ValuesErased: t('Personal data erased', 'Borrado de datos personales'),
    ErasureFinished: t('Erased data deleted by a node', 'Datos borrados en un nodo'),
    EdgeGroupSet: t('Edge group changed', 'Cambio de un grupo de nodos ligeros'),
    EdgeStarted: t('Edge started', 'Arranque de un nodo ligero'),
    EdgeStopped: t('Edge stopped', 'Parada de un nodo ligero'),
    UsageReported: t('Checks reported by an edge', 'Consultas de un nodo ligero'),
    FeedSealed: t('Edge feed sealed', 'Sellado de los cambios de un grupo'),
    IdentitySet: t('Sign-on configuration changed', 'Cambio de la configuración de acceso'),
    ReviewOpened: t('Review opened', 'Apertura de una revisión'),
    ReviewListed: t('Keys listed for a review', 'Lista de claves de una revisión'),
    ReviewDecided: t('Keys reviewed', 'Revisión de claves'),
    ReviewClosed: t('Review closed', 'Cierre de una revisión'),
    TokenKeySet: t(
      'Signing key for derived tokens set',
      'Nueva clave de firma de tokens derivados',
    ),
  } as Record<string, string>,
  changeCreatedWith: t('Created with {scopes}', 'Creación con {scopes}'),
  changeCreatedWithout: t('Created. Scopes: {empty}', 'Creación. Permisos: {empty}'),
  changeScopesAdded: t('Added {added}', 'Permisos añadidos: {added}'),
  changeScopesRemoved: t('Removed {removed}', 'Permisos retirados: {removed}'),
  changeScopesReplaced: t(
    'Added {added}, removed {removed}',
    'Permisos añadidos: {added}; retirados: {removed}',
  ),
  changeRenamed: t('Renamed from {before} to {after}', 'Cambio de nombre: de {before} a {after}'),
  changeSettings: (names: string) => t(`Changed: ${names}`, `Cambio de ${names}`),
  changeRotatedNow: t(
    'Rotated. The old token ended immediately',
    'Rotación. El token anterior dejó de valer en el acto',
  ),
  changeRetired: t('Old token ended early', 'Fin anticipado del token anterior'),
  changeRotatedUntil: (time: string) =>
    t(
      `Rotated. Old token valid until ${time}`,
      `Rotación. Vencimiento del token anterior: ${time}`,
    ),
  changeChecked: (checks: number) =>
    t(
      checks === 1 ? 'Checked once' : `Checked ${count(checks, 'time', 'times')}`,
      count(checks, 'consulta', 'consultas'),
    ),
  changeTokensEnded: t('Derived tokens ended', 'Fin de los tokens derivados'),
  changeSignedIn: t('Signed in', 'Inicio de sesión'),
  changeLinkCreated: t('Sign-in link created', 'Creación de un enlace de acceso'),
  setting: {
    name: t('name', 'nombre'),
    owner: t('owner', 'propietario'),
    metadata: t('metadata', 'metadatos'),
    expiresAt: t('expiry', 'vencimiento'),
    rateLimit: t('rate limit', 'límite de frecuencia'),
    quota: t('quota', 'cuota'),
    allowedIps: t('allowed addresses', 'direcciones permitidas'),
    allowedOrigins: t('allowed origins', 'orígenes permitidos'),
    plan: t('plan', 'plan'),
    quotaOverride: t('quota', 'cuota'),
    namedLimits: t('named limits', 'límites con nombre'),
    overageCaps: t('overage cap', 'tope de exceso'),
    meters: t('meters', 'medidores'),
    nextPlan: t('next plan', 'próximo plan'),
    billingAnchor: t('billing day', 'día de facturación'),
    account: t('account', 'cuenta'),
    resource: t('resource', 'recurso'),
    notBefore: t('start', 'inicio'),
    scopes: t('scopes', 'permisos'),
    environments: t('environments', 'entornos'),
    errors: t('error messages', 'mensajes de error'),
    emptyScopes: t('meaning of an empty scope list', 'significado de una lista de permisos vacía'),
    resourceScopes: t('scopes by kind of resource', 'permisos por tipo de recurso'),
    tokenFrom: t('further places for tokens', 'otros lugares para los tokens'),
    staleFor: t(
      'time limit without contact to the cluster',
      'tiempo máximo sin contacto con el clúster',
    ),
    onStale: t(
      'behavior without contact to the cluster',
      'comportamiento sin contacto con el clúster',
    ),
    locale: t('language', 'idioma'),
    prefix: t('prefix', 'prefijo'),
    trust: t('trusted tokens', 'tokens de confianza'),
  } as Record<string, string>,
  notVerified: {
    slow: t(
      'The server has not sealed the newest changes yet.',
      'El servidor aún no ha sellado los últimos cambios.',
    ),
    file: t('The file could not be read or written.', 'No se pudo leer o escribir el archivo.'),
    noCrypto: t(
      'This browser can’t verify signatures. It needs HTTPS and Ed25519.',
      'Este navegador no puede verificar firmas. Hacen falta HTTPS y Ed25519.',
    ),
  },
  historyTitle: t('History', 'Historial'),
  historyBy: t('by {who}', 'por {who}'),
  historyChecking: t('Verifying…', 'Verificando…'),
  historyCheckingHelp: t(
    'This browser recomputes the hashes of all events.',
    'Este navegador recalcula los hashes de todos los eventos.',
  ),
  historyComplete: t('Complete and unchanged', 'Completo y sin alteraciones'),
  historyUpTo: (seq: string) => t(`up to event ${seq}`, `hasta el evento ${seq}`),
  historyVerified: (events: number, signer: string) =>
    t(
      `${count(events, 'change', 'changes')} verified in this browser. Ledger signed by ${signer}`,
      `${count(events, 'cambio verificado', 'cambios verificados')} en este navegador. ` +
        `Registro firmado por ${signer}`,
    ),
  historyVerifiedWithChecks: (changes: number, checks: number, signer: string) =>
    t(
      `${count(changes, 'change', 'changes')} and ${count(checks, 'check', 'checks')} ` +
        `verified in this browser. Ledger signed by ${signer}`,
      `${count(changes, 'cambio', 'cambios')} y ${count(checks, 'consulta', 'consultas')} ` +
        `verificados en este navegador. Registro firmado por ${signer}`,
    ),
  historyProgress: (page: string, events: number) =>
    t(
      `page ${page}, ${count(events, 'event', 'events')}`,
      `página ${page}, ${count(events, 'evento', 'eventos')}`,
    ),
  historyRangeComplete: t(
    'Checks are complete for this range only:',
    'Consultas completas solo en este periodo:',
  ),
  historyPeriod: (since: string, until: string) =>
    t(
      `${since && `from ${since} `}until ${until}`,
      `${since && `desde el ${since} `}hasta el ${until}`,
    ),
  historyRemaining: t(
    'Complete except for removed checks',
    'Completo salvo las consultas eliminadas',
  ),
  historyAccount: (id: string) =>
    t(
      `Suspensions of the account ${id} are in that account's proof.`,
      `Las suspensiones de la cuenta ${id} están en la prueba de esa cuenta.`,
    ),
  historyRemoved: (checks: number, seq: string) =>
    t(
      `The proof lacks ${count(checks, 'check', 'checks')} before event ${seq}.`,
      `La prueba omite ${count(checks, 'consulta', 'consultas')} antes del evento ${seq}.`,
    ),
  historyOlder: t(
    'Older changes were verified too. Save the proof to get them.',
    'También se verificaron los cambios anteriores. Para obtenerlos, hay que guardar la prueba.',
  ),
  historyOwnKey: t(', the key you entered.', ', la clave introducida.'),
  historyServerKey: t(', the key that this server gives.', ', la clave que indica este servidor.'),
  historyNotSealed: t(
    'Signed, not sealed yet. Earlier changes could still be missing here.',
    'Firmado, pero aún sin sellar. Aquí todavía podrían faltar cambios anteriores.',
  ),
  historyNewer: t(
    'This key is newer than the last seal',
    'Esta clave es posterior al último sellado',
  ),
  historyFailed: t('This history can’t be trusted', 'Este historial no es fiable'),
  historyFault: {
    format: t(
      'The proof is damaged or cut off, or it is not a proof.',
      'La prueba está dañada o cortada, o no es una prueba.',
    ),
    newer: t(
      'This history has a newer format than this page reads. Reload the page.',
      'Este historial tiene un formato más reciente que esta página. Hay que recargarla.',
    ),
    signature: t('The signature of the ledger is invalid.', 'La firma del registro no es válida.'),
    otherLog: t(
      'The proof is of another ledger or signing key: it is not signed by the verifier key ' +
        'that you entered or that this server gives.',
      'La prueba es de otro registro u otra clave: no está firmada por la clave de verificación ' +
        'introducida o indicada por este servidor.',
    ),
    notInLog: t(
      'This event is not in the signed ledger.',
      'Este evento no está en el registro firmado.',
    ),
    disclosed: t(
      'A name, owner, reason or address shown for this event is not the recorded one.',
      'Un nombre, propietario, motivo o dirección de este evento no es el que se registró.',
    ),
    broken: t(
      'This event does not follow the one before it: an event is missing or out of order.',
      'Este evento no sigue al anterior: falta un evento o está fuera de orden.',
    ),
    otherKey: t('This is the history of another key.', 'Este historial es de otra clave.'),
    seal: t(
      'The sealed state of the keys does not match the ledger.',
      'El estado sellado de las claves no coincide con el registro.',
    ),
    incomplete: t('Events are missing.', 'Faltan eventos.'),
    lease: t(
      'A quota reservation belongs to another key.',
      'Una reserva de cuota pertenece a otra clave.',
    ),
    range: t('The seal does not cover the range of time.', 'El sellado no abarca el periodo.'),
    notAsAsked: t(
      'The server did not send the proof that was asked for.',
      'El servidor no envió la prueba solicitada.',
    ),
    pageOfOtherKey: t('Page {page} is of another key.', 'La página {page} es de otra clave.'),
    pageRepeated: t('Page {page} is repeated.', 'La página {page} está repetida.'),
    pageAfterLast: t(
      'Page {page} follows the last page.',
      'La página {page} viene después de la última.',
    ),
    pageMissing: t(
      'Page {page} is missing or out of order.',
      'La página {page} falta o está fuera de orden.',
    ),
    pageOfOtherProof: t(
      'Page {page} is of another proof, or the page before it was changed.',
      'La página {page} es de otra prueba, o se modificó la anterior.',
    ),
    encoding: t(
      'Line {line} of the file is not valid text. Choose its encoding, or save it as UTF-8.',
      'La línea {line} no es texto válido. Elija la codificación o guarde el archivo como UTF-8.',
    ),
    lastPageMissing: t(
      'The proof is incomplete: page {page} is missing.',
      'La prueba está incompleta: falta la página {page}.',
    ),
    verifierKey: t(
      'The verifier key is not valid. Correct or clear it under Details.',
      'La clave de verificación no es válida. Corregirla o borrarla en Detalles.',
    ),
  },
  historyAtEvent: (seq: string) => t(`Event ${seq}: `, `Evento ${seq}: `),
  historyFailedHelp: t(
    'Save the proof as evidence, and compare it with a backup or an export.',
    'Conviene guardar la prueba y compararla con una copia de seguridad o exportación.',
  ),
  historyUnavailable: t('Not verified', 'Sin verificar'),
  historyDetails: t('Details', 'Detalles'),
  historyDetailsTitle: t('How this history was verified', 'Cómo se verificó este historial'),
  historyMethod: t(
    'This browser recomputed the hash of each change, followed it to the signed root of the ' +
      'ledger, and compared the result with the sealed state of the key. A change that is ' +
      'edited, removed or moved would be found.',
    'Este navegador recalculó el hash de cada cambio, lo siguió hasta la raíz firmada del ' +
      'registro y comparó el resultado con el estado sellado de la clave. Así se descubre ' +
      'cualquier cambio modificado, eliminado o movido.',
  ),
  historyCovers: t('Covers', 'Incluye'),
  historyCoversChanges: (seq: string) =>
    t(`All changes up to event ${seq}`, `Todos los cambios hasta el evento ${seq}`),
  historySealed: t('Sealed up to', 'Sellado hasta'),
  historyLedger: t('Ledger', 'Registro'),
  historyEvents: (value: number) =>
    t(count(value, 'event', 'events'), count(value, 'evento', 'eventos')),
  historyNotCovered: t('Not covered', 'No incluye'),
  historyNotCoveredHelp: t(
    'How often the key was checked, and the names of the keys and people who changed it',
    'Cuántas veces se consultó la clave ni los nombres de las claves y personas que la cambiaron',
  ),
  historyTrusted: t('Verifier key that you trust', 'Clave de verificación de confianza'),
  historyTrustedHelp: t(
    'Paste the one you noted when the ledger was created. Otherwise, this browser ' +
      'uses the key that the server gives.',
    'La que se anotó al crear el registro. Sin ella, este navegador usa la clave que ' +
      'indica el servidor.',
  ),
  historyVerify: t('Verify', 'Verificar'),
  historySave: t('Save the proof', 'Guardar la prueba'),
  historyOffline: t(
    'To verify the proof on another computer, save it and run:',
    'Para verificar la prueba en otro equipo, hay que guardarla y ejecutar:',
  ),
  checksTitle: t('Proof with checks', 'Prueba con consultas'),
  checksFirstDay: t('First day', 'Primer día'),
  checksLastDay: t('Last day', 'Último día'),
  checksVerify: t('Verify the checks', 'Verificar las consultas'),
  checksSave: t('Verify and save', 'Verificar y guardar'),
  checksFile: t('Verify a saved proof', 'Verificar una prueba guardada'),
  checksNotIncluded: t(
    'This proof does not include checks.',
    'Esta prueba no incluye las consultas.',
  ),

  // # Audit and live events
  auditUnknownScope: (scope: string) =>
    t(
      `No workspace lists the scope ${scope}. Is it spelled correctly?`,
      `Ningún espacio tiene el permiso ${scope}. ¿Está bien escrito?`,
    ),
  auditWhoCouldUse: t('Who could use', 'Quién podía usar'),
  auditOn: t('on', 'en'),
  auditAnyResource: t('any resource', 'cualquier recurso'),
  auditResourceForm: t(
    'Kind and ID, for example agent/42',
    'Tipo e identificador, por ejemplo agent/42',
  ),
  auditIn: t('in', 'en el espacio'),
  auditOnDay: t('on', 'el día'),
  auditShow: t('Show', 'Mostrar'),
  auditHelp: t(
    'Find out which keys could use a scope on a certain day, and who granted it.',
    'Qué claves podían usar un permiso en un día determinado y quién lo concedió.',
  ),
  auditSearching: t('Searching…', 'Buscando…'),
  auditAnswer: (keys: number, owners: number) =>
    t(
      keys === 0
        ? 'Nobody could'
        : `${count(keys, 'key', 'keys')} of ${count(owners, 'owner', 'owners')} could`,
      keys === 0
        ? 'Nadie podía'
        : `${count(keys, 'clave', 'claves')} de ${count(owners, 'propietario', 'propietarios')} ` +
            (keys === 1 ? 'podía' : 'podían'),
    ),
  auditFirstKeys: (keys: number) =>
    t(`The first ${keys} keys that could`, `Las primeras ${keys} claves que podían`),
  auditWholeDay: (day: string, zone: string) =>
    t(`${day}, the whole day in ${zone}`, `${day}, el día completo en ${zone}`),
  auditRecorded: t(
    'The history also records that you read this.',
    'El historial también registra esta lectura.',
  ),
  auditHolding: t('Scope held', 'Permiso'),
  auditClaimsUnseen: t(
    'Unknown: depends on claims at the provider',
    'Se desconoce: depende de los atributos en el proveedor',
  ),
  auditHolds: (scopes: string) => t(`Holds ${scopes}`, `Tiene ${scopes}`),
  auditClaimsOld: t(
    'Unless claims changed after the last sign-in',
    'Salvo cambios de atributos tras el último acceso',
  ),
  auditThatDay: t('That day', 'Ese día'),
  auditAllDay: t('All day', 'Todo el día'),
  auditFrom: (time: string) => t(`From ${time}`, `Desde las ${time}`),
  auditUntil: (time: string) => t(`Until ${time}`, `Hasta las ${time}`),
  auditSince: t('Since', 'Desde'),
  auditGrantedBy: t('Granted by', 'Concedido por'),
  auditKinds: {
    all: t('all changes', 'todos los cambios'),
    created: t('new keys', 'claves nuevas'),
    granted: t('changed scopes and settings', 'cambios de permisos y ajustes'),
    rotated: t('rotated keys', 'claves rotadas'),
    ended: t('revoked and suspended keys', 'claves revocadas y suspendidas'),
    workspaces: t('changed workspaces', 'cambios de espacios'),
    webhooks: t('changed webhooks', 'webhooks modificados'),
    identity: t('changes to sign-on', 'cambios del inicio de sesión'),
    reviews: t('access reviews', 'revisiones de acceso'),
    server: t('changes to the server', 'cambios del servidor'),
  },
  auditAnyWorkspace: t('all workspaces', 'todos los espacios'),
  auditChanges: (value: number) =>
    t(count(value, 'change', 'changes'), count(value, 'cambio', 'cambios')),
  auditNewest: (changes: number) =>
    t(`The newest ${changes} changes`, `Los últimos ${changes} cambios`),
  auditNothing: t('Nothing changed in this time.', 'No hubo cambios en este tiempo.'),
  auditProvedByKey: t(
    'Open a key to verify its history.',
    'En la página de cada clave se verifica su historial.',
  ),
  auditNobodyRead: t(
    'Nobody read the history in this time.',
    'Nadie leyó el historial en este tiempo.',
  ),
  auditReader: t('Who', 'Quién'),
  auditWhat: t('Read', 'Lectura'),
  auditAnybody: t('By anybody', 'Por cualquiera'),
  auditFilter: t('Filter', 'Filtro'),
  auditLast: t('When', 'Cuándo'),
  auditRoutes: {
    '/v1/access': t('Who could use a scope', 'Quién podía usar un permiso'),
    '/v1/backups': t('Backup of the ledger', 'Copia de seguridad del registro'),
    '/v1/events': t('List of events', 'Lista de eventos'),
    '/v1/keys/{id}': t('{key}, as it was earlier', '{key}, en un momento anterior'),
    '/v1/keys/{id}/checks': t('Recent checks of {key}', 'Consultas recientes de {key}'),
    '/v1/keys/{id}/events': t('History of {key}', 'Historial de {key}'),
    '/v1/keys/{id}/explanation': t(
      'Explanation of checks of {key}',
      'Explicación de las consultas de {key}',
    ),
    '/v1/ledger/entries/{seq}': t('A single event', 'Un solo evento'),
    '/v1/ledger/receipts/{seq}': t('Receipt of an event', 'Recibo de un evento'),
    '/v1/ledger/salts': t('Names and addresses', 'Nombres y direcciones'),
    '/v1/reviews/{id}/items': t('Keys of an access review', 'Claves de una revisión'),
    '/v1/reviews/{id}/receipts': t('Receipts of an access review', 'Recibos de una revisión'),
    '/v1/workspaces': t('Workspaces, as they were earlier', 'Espacios, en un momento anterior'),
    '/v1/workspaces/{workspace}': t(
      'A workspace, as it was earlier',
      'Un espacio, en un momento anterior',
    ),
    '/v1/workspaces/{workspace}/keys': t('Keys of a workspace', 'Claves de un espacio'),
    '/tile/entries/{index}': t('Events, for an export', 'Eventos, para una exportación'),
  } as Record<string, string>,
  eventsHelp: t(
    'Every change to the ledger, as it happens.',
    'Cada cambio del registro, en cuanto ocurre.',
  ),
  eventsLive: t('Live', 'En directo'),
  eventsPaused: t('Paused', 'En pausa'),
  eventsLost: (since: string) => t(`Connection lost ${since}`, `Sin conexión ${since}`),
  eventsPause: t('Pause', 'Pausar'),
  eventsNewer: (events: number) =>
    t(
      `Show ${count(events, 'new event', 'new events')}`,
      `Mostrar ${count(events, 'evento nuevo', 'eventos nuevos')}`,
    ),
  eventsKind: t('Changes', 'Cambios'),
  eventsKinds: {
    changes: t('Keys and workspaces', 'Claves y espacios'),
    readings: t('Reads of the history', 'Lecturas del historial'),
    refusals: t('Refused requests', 'Solicitudes rechazadas'),
    uses: t('Checks of keys', 'Consultas de claves'),
    webhooks: t('Webhooks', 'Webhooks'),
    access: t('Sign-on and reviews', 'Acceso y revisiones'),
    server: t('Server and cluster', 'Servidor y clúster'),
  },
  eventsEvent: t('Event', 'Evento'),
  eventsChange: t('Change', 'Cambio'),
  eventsTo: t('Key or workspace', 'Clave o espacio'),
  eventsBy: t('By', 'Por'),
  eventsNothing: t('Nothing has changed yet.', 'Todavía no hay cambios.'),
  eventsWaiting: t('New events appear here.', 'Los eventos nuevos aparecen aquí.'),
  eventsCopy: t('Copy JSON', 'Copiar JSON'),
  eventsNone: t(
    'Choose at least one kind of event.',
    'Hace falta elegir al menos un tipo de evento.',
  ),

  // # Access reviews
  reviewsTitle: t('Access reviews', 'Revisiones de acceso'),
  reviewsHelp: t(
    'Decide which keys are still needed, sign off, and give your auditor a verifiable report.',
    'Sirven para decidir qué claves aún hacen falta, firmarlo y dar al auditor un informe ' +
      'verificable.',
  ),
  reviewsEmpty: t('No reviews yet', 'Aún no hay revisiones'),
  reviewNew: t('New review', 'Nueva revisión'),
  reviewNewHelp: t(
    'The review lists all matching keys that aren’t revoked now. Later keys aren’t added.',
    'La revisión incluye las claves que coinciden y no están revocadas. No se añaden las ' +
      'posteriores.',
  ),
  reviewNameHelp: t(
    'It can’t be erased, so don’t name a person.',
    'No se puede borrar: no debe nombrar a nadie.',
  ),
  reviewOpen: t('Open review', 'Abrir revisión'),
  reviewWorkspace: t('Workspace', 'Espacio'),
  reviewSystem: t('Admin keys and team', 'Administradores y equipo'),
  reviewScope: t('Only with this scope', 'Solo con este permiso'),
  reviewDue: t('Due', 'Plazo'),
  reviewProgress: t('Progress', 'Progreso'),
  reviewDecided: (done: string, total: string) =>
    t(`${done} of ${total} decided`, `Decididas: ${done} de ${total}`),
  reviewTerms: t(
    '{filter} as of event {event}. Opened by {who} on {opened}, due on {due}.',
    '{filter} en el evento {event}. Abierta por {who} el {opened}, con plazo hasta el {due}.',
  ),
  reviewStates: {
    open: t('Open', 'Abierta'),
    overdue: t('Overdue', 'Fuera de plazo'),
    signed: t('Signed', 'Firmada'),
    cancelled: t('Canceled', 'Anulada'),
  },
  reviewViews: {
    pending: t('Pending', 'Pendientes'),
    keep: t('Kept', 'Conservadas'),
    revoke: t('Revoked', 'Revocadas'),
    all: t('All', 'Todas'),
  },
  reviewElsewhere: t('Revoked elsewhere', 'Revocadas por otra vía'),
  reviewDecision: t('Decision', 'Decisión'),
  reviewDecisions: {
    pending: t('Pending', 'Pendiente'),
    keep: t('Kept', 'Conservada'),
    revoke: t('Revoked', 'Revocada'),
    already_revoked: t('Revoked elsewhere', 'Revocada por otra vía'),
  },
  reviewSigns: {
    unused: t('Unused for 90 days', 'Sin uso en 90 días'),
    never: t('Never used', 'Nunca usadas'),
    full: t('Full access', 'Acceso total'),
    ownerless: t('No owner', 'Sin propietario'),
    lasting: t('No expiry', 'Sin vencimiento'),
    inactive: t('Expired or suspended', 'Caducadas o suspendidas'),
    changed: t('Changed', 'Modificadas'),
  },
  reviewChanged: t('Changed meanwhile', 'Modificada entretanto'),
  reviewEmptyScopes: t(
    'None listed, which may mean full access',
    'Lista vacía: puede ser acceso total',
  ),
  reviewReopened: t('Widened after it was kept', 'Ampliada tras conservarla'),
  reviewPossibly: t('possibly', 'posiblemente'),
  reviewRules: t('Sign-on rules and edge groups', 'Reglas de acceso y grupos de nodos ligeros'),
  reviewOwn: t('Another person must review you.', 'Debe revisarlo otra persona.'),
  reviewSearch: t('Name, owner or scope', 'Nombre, propietario o permiso'),
  reviewRefresh: t('Refresh', 'Actualizar'),
  reviewShown: (shown: number, all: number): string =>
    t(
      `Showing ${number(shown)} of ${number(all)}`,
      `Se muestran ${number(shown)} de ${number(all)}`,
    ),
  reviewSpace: t('Space', 'Espacio'),
  reviewShortcuts: t(
    'In the list: {move} move, {space} select, {all} all, {keep} keep, {revoke} revoke',
    'En la lista: {move} mover, {space} marcar, {all} todas, {keep} conservar, {revoke} revocar',
  ),
  reviewKeep: t('Keep', 'Conservar'),
  reviewKeepHelp: t(
    'You confirm that this access is still needed. You can still revoke it afterwards.',
    'Con ello se confirma que este acceso sigue siendo necesario. Aún se podrá revocar después.',
  ),
  reviewStale: t(
    'A key has changed since you loaded the list, so the last request was not saved. ' +
      'Changed keys are now marked and deselected. Check them, and decide again.',
    'Una clave cambió después de cargar la lista, y la última solicitud no se guardó. Las ' +
      'modificadas quedan señaladas y sin seleccionar. Hay que revisarlas y volver a decidir.',
  ),
  reviewDone: t('Every key has a decision.', 'Todas las claves tienen una decisión.'),
  reviewNeedsPerson: t(
    'To decide and sign off, sign in through single sign-on as a reviewer or administrator.',
    'Para decidir y firmar hay que entrar por inicio de sesión único como revisor o administrador.',
  ),
  reviewClose: {
    sign: t('Sign off', 'Firmar'),
    cancel: t('Cancel review', 'Anular revisión'),
  },
  reviewCloseHelp: {
    sign: t(
      'You sign as {who}. The review can’t be changed afterwards.',
      'La firma queda a nombre de {who}. Después, la revisión no se puede cambiar.',
    ),
    cancel: t(
      'The review closes without a report, and can’t be reopened. Revoked keys stay revoked.',
      'La revisión se cierra sin informe y no se puede reabrir. Las revocaciones se mantienen.',
    ),
  },
  reviewSignedBy: t('Signed by {who} on {time}', 'Firmada por {who} el {time}'),
  reviewCanceledBy: t('Canceled by {who} on {time}', 'Anulada por {who} el {time}'),
  changeReviewSigned: t('Review signed', 'Firma de una revisión'),
  changeReviewCanceled: t('Review canceled', 'Anulación de una revisión'),

  // # Workspaces, admin keys and sessions
  workspacesHelp: t(
    'One for each product, with its own keys, scopes and error messages.',
    'Uno para cada producto, con sus propias claves, permisos y mensajes de error.',
  ),
  workspacesCreate: t('New workspace', 'Nuevo espacio'),
  workspacesSubmit: t('Create workspace', 'Crear espacio'),
  workspacesCreated: (name: string) => t(`${name} was created.`, `Espacio creado: ${name}.`),
  workspacesSaved: (name: string) => t(`${name} was changed.`, `Cambios guardados: ${name}.`),
  workspacesProfile: t('Start with', 'Punto de partida'),
  workspacesProfileHelp: t(
    'You can change everything afterwards.',
    'Después se puede cambiar todo.',
  ),
  workspacesNoProfile: t('Two environments, live and test', 'Dos entornos, live y test'),
  workspacesSlug: t('Identifier', 'Identificador'),
  workspacesSlugHelp: t(
    'Appears in URLs and commands, and can’t be changed later.',
    'Aparece en direcciones y comandos. No se puede cambiar después.',
  ),
  workspacesSlugWrong: t(
    'Use lowercase letters, digits and hyphens, such as my-product.',
    'Usar minúsculas, dígitos y guiones, como mi-producto.',
  ),
  workspacesPrefixWrong: t(
    'Use only letters and digits, such as acme.',
    'Usar solo letras y dígitos, como acme.',
  ),
  workspacesOrigins: t(
    'Sites that may embed the customer portal',
    'Sitios que pueden incrustar el portal de clientes',
  ),
  workspacesDerived: t('Longest life of a derived token', 'Duración máxima de un token derivado'),
  workspacesDerivedHelp: t(
    'Up to 24h. If this is empty, keys can’t be traded for short-lived tokens.',
    'Hasta 24h. Si se deja vacío, las claves no se pueden cambiar por tokens temporales.',
  ),
  workspacesUsage: t('Show the usage of all its keys', 'Mostrar el uso de todas sus claves'),
  workspacesPrefix: t('Prefix of its keys', 'Prefijo de sus claves'),
  workspacesPrefixHelp: t(
    'Letters and digits, such as acme: keys then begin with acme_live_',
    'Letras y cifras. Con acme, las claves empiezan por acme_live_',
  ),
  workspacesBegins: t(
    'Its keys begin with {prefix}. Last changed {time}.',
    'Sus claves empiezan por {prefix}. Último cambio: {time}.',
  ),
  workspacesKeys: t('Show its keys', 'Mostrar sus claves'),
  workspacesEnvironments: t('Environments', 'Entornos'),
  workspacesTag: t('Keys begin with', 'Inicio de las claves'),
  workspacesTagLabel: t('Tag in its keys', 'Etiqueta en sus claves'),
  workspacesLimit: t('Checks per minute for each key', 'Consultas por minuto para cada clave'),
  workspacesLimitOf: (name: string) =>
    t(`Checks per minute in ${name}`, `Consultas por minuto en ${name}`),
  workspacesOther: (limit: string) => t(`Now ${limit}`, `Ahora ${limit}`),
  workspacesFree: t('Free of charge', 'Sin coste'),
  workspacesFreeHelp: t(
    'In a free environment, no quota applies and nothing is billed.',
    'En un entorno sin coste no se aplican cuotas ni se factura nada.',
  ),
  workspacesAddEnvironment: t('Add environment', 'Añadir entorno'),
  workspacesScopesHelp: t(
    'One per line, followed by what it allows. Without any, keys can have every scope.',
    'Uno por línea: el permiso, un espacio y lo que permite. Sin lista vale cualquiera.',
  ),
  workspacesScopeCount: (value: number) =>
    t(count(value, 'scope', 'scopes'), count(value, 'permiso', 'permisos')),
  workspacesEmptyScopes: t('A key without scopes', 'Una clave sin permisos elegidos'),
  workspacesEmptyNone: t('may do nothing', 'no permite nada'),
  workspacesEmptyAll: t('has full access', 'tiene acceso total'),
  workspacesStale: t(
    'If a node has lost contact with the cluster',
    'Si un nodo pierde el contacto con el clúster',
  ),
  workspacesStaleDeny: t('deny all checks', 'deniega todas las consultas'),
  workspacesStaleFor: t('Keep answering for at most', 'Seguir respondiendo como máximo'),
  workspacesStaleForHelp: t(
    'A revoked key can work there for this long. Empty means no limit.',
    'Una clave revocada puede funcionar allí ese tiempo. Vacío: sin límite.',
  ),
  workspacesStaleServe: t('answer from what it knows', 'responde con lo que sabe'),
  workspacesTokenFrom: t('Where else clients send tokens', 'Dónde más envían tokens los clientes'),
  workspacesTokenFromHelp: t(
    'For gateways, besides Authorization: Bearer and X-Api-Key. For example: header:apikey, ' +
      'header:Authorization:Api-Key, query:apikey. Tokens in a query end up in logs.',
    'Para gateways, además de Authorization: Bearer y X-Api-Key. Por ejemplo: header:apikey, ' +
      'header:Authorization:Api-Key, query:apikey. Los tokens en la URL acaban en los logs.',
  ),
  workspacesTokenFromWrong: t(
    'Write each place as header:NAME, header:NAME:SCHEME or query:NAME.',
    'Escriba cada lugar como header:NOMBRE, header:NOMBRE:ESQUEMA o query:NOMBRE.',
  ),
  workspacesLocale: t('Language of error messages', 'Idioma de los mensajes de error'),
  workspacesErrors: t('Errors that clients get', 'Errores que reciben los clientes'),
  workspacesStandard: t('Standard (RFC 9457)', 'Estándar (RFC 9457)'),
  workspacesOwn: t('Own format', 'Formato propio'),
  workspacesBody: t('Body, as JSON', 'Cuerpo, en JSON'),
  workspacesBodyHelp: t(
    'Placeholders: {status}, {message}, {code}, {name}, {requestId}',
    'Marcadores: {status}, {message}, {code}, {name}, {requestId}',
  ),
  workspacesBadJson: t('This is not valid JSON.', 'No es JSON válido.'),
  workspacesUnsaved: t('You have unsaved changes.', 'Hay cambios sin guardar.'),
  workspacesDiscard: t('Discard', 'Descartar'),
  workspacesEmpty: t('No workspace yet', 'Aún no hay espacios'),
  workspacesEmptyHelp: t(
    'Create one for your first product. Then it can have keys.',
    'El primer producto necesita uno. Después puede tener claves.',
  ),
  adminsHelp: t(
    'For people and services that manage this ledger.',
    'Para las personas y los servicios que administran este registro.',
  ),
  adminsCreate: t('New admin key', 'Nueva clave de administración'),
  adminsSubmit: t('Create admin key', 'Crear clave'),
  adminsOnly: t('There is only one administrator.', 'Hay un solo administrador.'),
  adminsOnlyHelp: t(
    'If its key is lost, a new one can only be created on the server itself.',
    'Si pierde su clave, solo se puede crear otra en el propio servidor.',
  ),
  adminsSecond: t('Create a second one', 'Crear otro'),
  adminsRole: t('Role', 'Función'),
  adminsEverywhere: t('All', 'Todos'),
  adminsChoose: t('Choose one', 'Elegir uno'),
  adminsNameHelp: t('Of the person or service', 'De la persona o del servicio'),
  adminsWorkspace: t('Only in one workspace', 'Solo en un espacio'),
  adminsRoles: t('What roles may do', 'Qué permite cada función'),
  adminsRoleNames: {
    administrator: t('Administrator', 'Administrador'),
    operator: t('Operator', 'Operador'),
    support: t('Support', 'Soporte'),
    reviewer: t('Reviewer', 'Revisor'),
    auditor: t('Auditor', 'Auditor'),
    checker: t('Checker', 'Verificador'),
    gateway: t('Gateway', 'Pasarela'),
    portal: t('Portal', 'Portal'),
  } as Record<string, string>,
  adminsRoleHelp: {
    administrator: t(
      'Everything, including creating administrators',
      'Todo, también crear administradores',
    ),
    operator: t(
      'Create, change and revoke keys; see workspaces, events and the cluster',
      'Crear, cambiar y revocar claves; ver espacios, eventos y clúster',
    ),
    support: t(
      'Create, change and revoke keys; see workspaces and events',
      'Crear, cambiar y revocar claves; ver espacios y eventos',
    ),
    reviewer: t(
      'The same as Support, and carry out access reviews',
      'Lo mismo que Soporte, y hacer revisiones de acceso',
    ),
    auditor: t('See keys, workspaces and events', 'Ver claves, espacios y eventos'),
    checker: t('Check keys, and nothing else', 'Comprobar claves y nada más'),
    gateway: t(
      'Check keys, charge and refund units, and revoke leaked tokens',
      'Comprobar claves, cobrar y reembolsar unidades, y revocar tokens filtrados',
    ),
    portal: t(
      'Open the customer portal of one workspace, and nothing else',
      'Abrir el portal de clientes de un espacio y nada más',
    ),
  } as Record<string, string>,
  sessionsTitle: t('Open sessions', 'Sesiones abiertas'),
  sessionsHelp: t(
    'Ending a session doesn’t stop anybody from signing in again.',
    'Terminar una sesión no impide iniciar otra.',
  ),
  sessionsOf: t('Signed in as', 'Sesión de'),
  sessionsWho: t('Name given (not verified)', 'Nombre indicado (sin verificar)'),
  sessionOf: (admin: string) => t(`Session of ${admin}`, `Sesión de ${admin}`),
  linkOf: (admin: string) => t(`Sign-in link of ${admin}`, `Enlace de acceso de ${admin}`),
  sessionsUntil: t('Until', 'Hasta'),
  sessionsYou: t('This is you', 'Es esta sesión'),
  sessionsEnd: t('End', 'Terminar'),
  sessionsEndOf: (name: string) => t(`End the session of ${name}`, `Terminar la sesión de ${name}`),
  sessionsEnded: (name: string) =>
    t(`The session of ${name} has ended.`, `Sesión terminada: ${name}.`),
  confirmTitle: t('Confirm with your admin key', 'Confirmar con la clave de administración'),
  confirmHelp: t(
    'This change gives access that outlasts your session. ' +
      'Your key is sent with this request only, and is not stored.',
    'Este cambio da un acceso que dura más que la sesión. ' +
      'La clave se envía solo con esta solicitud y no se guarda.',
  ),
  confirmSubmit: t('Confirm', 'Confirmar'),
  confirmCanceled: t(
    'This change needs your admin key.',
    'Este cambio necesita la clave de administración.',
  ),
  barWorkspace: t('Current workspace', 'Espacio actual'),
  workspaceUnknown: (slug: string) =>
    t(
      `The workspace “${slug}” doesn’t exist, or you may not see it.`,
      `El espacio «${slug}» no existe, o falta el permiso.`,
    ),
  workspacesUnused: t('Suspend unused keys after', 'Suspender las claves sin uso tras'),
  workspacesUnusedHelp: t(
    'From 1d to 3650d. Webhooks get two warnings first, and you can resume a suspended key.',
    'De 1d a 3650d. Los webhooks reciben antes dos avisos, y la clave se puede reactivar.',
  ),

  // # People and workloads
  identityKinds: {
    person: t('person', 'persona'),
    workload: t('workload', 'carga de trabajo'),
  },
  teamPeople: t('People', 'Personas'),
  teamWorkloads: t('Workloads', 'Cargas de trabajo'),
  teamSessions: t('Sessions', 'Sesiones'),
  teamSignOn: t('Sign-on', 'Acceso'),
  teamPeopleHelp: t(
    'People appear here when they first sign in, or when you invite them.',
    'Las personas aparecen aquí al iniciar sesión por primera vez o al ser invitadas.',
  ),
  teamWorkloadsHelp: t(
    'A CI job or a pod trades its platform’s token for a short session, and stores no admin key.',
    'Una tarea de CI o un pod cambia el token de su plataforma por una sesión breve, sin ' +
      'guardar ninguna clave de administración.',
  ),
  teamNoPeople: t('No people yet', 'Aún no hay personas'),
  teamNoWorkloads: t('No workloads yet', 'Aún no hay cargas de trabajo'),
  teamSetUp: t('Set it up', 'Configurarlo'),
  teamSearch: t('Search', 'Buscar'),
  teamEmail: t('E-mail address', 'Correo electrónico'),
  teamIssuer: t('Issuer', 'Emisor'),
  teamLifetime: t('Session lifetime', 'Duración de la sesión'),
  teamLastSignIn: t('Last sign-in', 'Último acceso'),
  teamNoRole: t('No role', 'Sin función'),
  teamChooseRole: t('Choose a role', 'Elegir una función'),
  teamRemove: t('Remove', 'Quitar'),
  teamInvite: t('Invite a person', 'Invitar a una persona'),
  teamInviteSubmit: t('Invite', 'Invitar'),
  teamInviteHelp: t(
    'No mail is sent. The first sign-in with this verified address accepts the invitation.',
    'No se envía ningún correo. El primer acceso con esta dirección verificada ' +
      'acepta la invitación.',
  ),
  teamLastDay: t('Last day of access', 'Último día de acceso'),
  teamInvitation: t('Invited', 'Invitada'),
  teamInvited: (email: string) =>
    t(
      `${email} is invited. Send them the address of this console.`,
      `Invitación creada para ${email}. Falta enviarle la dirección de esta consola.`,
    ),
  teamFromProvider: t(
    'The name, address and role come from the provider at each sign-in.',
    'El nombre, el correo y la función vienen del proveedor en cada inicio de sesión.',
  ),
  teamChangeRole: t('Change the role', 'Cambiar la función'),
  teamChangeHelp: t(
    'A change ends their open sessions.',
    'Un cambio termina sus sesiones abiertas.',
  ),
  teamSuspend: t('Suspend access', 'Suspender el acceso'),
  teamSuspendHelp: t(
    'Their sessions end on all nodes, and they can’t sign in until you resume their access.',
    'Sus sesiones terminan en todos los nodos y no podrá entrar hasta que se reanude su acceso.',
  ),
  teamRevoke: t('Revoke access', 'Revocar el acceso'),
  teamRevokeHelp: t(
    'Their sessions end on all nodes. This can’t be undone.',
    'Sus sesiones terminan en todos los nodos. No se puede deshacer.',
  ),
  offboardLeft: t('Access that came from them', 'Accesos que proceden de este'),
  offboardRest: t('Offboard…', 'Dar de baja…'),
  offboardStays: t('stays; review it', 'se conserva; revíselo'),
  offboardEnd: t('End these too, permanently', 'Anular también estos definitivamente'),
  offboardWidened: t('End what they widened', 'Anular lo que amplió'),
  offboardRules: t(
    'Remove their sign-on rules and sign everybody out',
    'Quitar sus reglas de acceso y cerrar todas las sesiones',
  ),
  offboardObstacle: t('you can’t end it', 'no puede anularlo'),
  offboardCustomers: t('Customers’ keys that they saw', 'Claves de clientes que vio'),
  offboardChoices: {
    keep: t('Keep', 'Conservar'),
    suspend: t('Suspend', 'Suspender'),
    revoke: t('Revoke', 'Revocar'),
  },
  offboardKinds: {
    admin_key: t('Admin key', 'Clave de administrador'),
    invitation: t('Invitation', 'Invitación'),
    person: t('Person', 'Persona'),
    workload: t('Workload', 'Carga de trabajo'),
    customer_key: t('Customer’s key', 'Clave de cliente'),
    edge_group: t('Edge group', 'Grupo de nodos ligeros'),
    webhook: t('Webhook', 'Webhook'),
    sign_on_rule: t('Rule', 'Regla'),
    widening: t('Widened or resumed', 'Ampliado o reactivado'),
    identity_edit: t('Review the sign-on change in event', 'Revise el cambio de acceso del evento'),
    node: t('Review the node', 'Revise el nodo'),
  },
  teamSuspended: (name: string) =>
    t(`${name} is suspended and signed out.`, `Acceso suspendido y sesiones terminadas: ${name}.`),
  teamResumed: (name: string) =>
    t(`${name} can sign in again.`, `${name} puede volver a iniciar sesión.`),
  claimName: t('Claim', 'Atributo'),
  claimValue: t('Value', 'Valor'),
  claimAdd: t('Add a claim', 'Añadir un atributo'),
  claimTwice: t('A claim can be listed only once.', 'Un atributo solo puede figurar una vez.'),
  workloadNew: t('New workload', 'Nueva carga de trabajo'),
  workloadCreate: t('Create workload', 'Crear carga de trabajo'),
  workloadTrust: t('Trusted tokens', 'Tokens de confianza'),
  workloadEdit: t('Change trust…', 'Cambiar la confianza…'),
  workloadIssuerHelp: t(
    'It must be listed under Team, Sign-on.',
    'Debe figurar en Equipo, Acceso.',
  ),
  workloadAudience: t('Audience', 'Audiencia'),
  workloadClaims: t('Required claims', 'Atributos exigidos'),
  workloadClaimsHelp: t(
    'GitHub Actions: repository_id and ref. Kubernetes: sub. A value may end in *. ' +
      'If other organizations use the same issuer, require a sub that only your jobs have.',
    'GitHub Actions: repository_id y ref. Kubernetes: sub. Un valor puede terminar en *. ' +
      'Si otras organizaciones usan el mismo emisor, exija un sub que solo tengan sus tareas.',
  ),
  workloadUse: t('Set this variable in the job', 'Variable que hay que definir en la tarea'),

  // # Signing in with the provider and on the command line, and the configuration of sign-on
  signOnWith: (name: string) => t(`Continue with ${name}`, `Continuar con ${name}`),
  signOnOr: t('or', 'o'),
  signOnOff: t('Single sign-on is turned off.', 'El inicio de sesión único está desactivado.'),
  signOnFailed: t('You are not signed in.', 'No se inició la sesión.'),
  signOnNotStarted: t(
    'This sign-in was not started in this tab, or was already used. Start again.',
    'Este inicio de sesión no empezó en esta pestaña, o ya se usó. Hay que empezar de nuevo.',
  ),
  signOnUnknown: t(
    'The sign-in was interrupted. Start again.',
    'El inicio de sesión se interrumpió. Hay que empezar de nuevo.',
  ),
  signOnDenied: (why: string) =>
    t(
      `The provider refused the sign-in (${why}).`,
      `El proveedor rechazó el inicio de sesión (${why}).`,
    ),
  barSignedOn: t(
    'Signed in as {key} through single sign-on until {time}',
    'Sesión de {key}, por inicio de sesión único, hasta las {time}',
  ),
  whoVerified: t('verified person', 'persona verificada'),
  confirmAsPerson: t(
    'This change gives access that outlasts your session. Ask a person with the role ' +
      'Administrator to make it, or enter an admin key.',
    'Este cambio da un acceso que dura más que la sesión. Debe hacerlo una persona con la ' +
      'función Administrador, o hace falta una clave de administración.',
  ),
  cliHelp: t(
    'Paste a code into {command} to run commands as {name}.',
    'Al pegar un código en {command}, los comandos se ejecutan como {name}.',
  ),
  cliWarning: t(
    'Anyone who has the code can act as you. Paste it only into your own terminal.',
    'Con el código, cualquiera puede actuar en su nombre. Péguelo solo en su propio terminal.',
  ),
  cliSignOut: t(
    'You can then close this tab. Signing out here also signs out the terminal.',
    'Después se puede cerrar esta pestaña. Cerrar la sesión aquí cierra también la del terminal.',
  ),
  cliShow: t('Show a code', 'Mostrar un código'),
  cliAnother: t('Show another code', 'Mostrar otro código'),
  cliCode: t('Sign-in code', 'Código de acceso'),
  cliUntil: (time: string) =>
    t(`It works once, until ${time}.`, `Sirve una sola vez, hasta las ${time}.`),
  identityProvider: t('Identity provider', 'Proveedor de identidad'),
  identityProviderHelp: t(
    'People sign in with your company’s OpenID Connect provider. Admin keys keep working.',
    'Las personas entran con el proveedor OpenID Connect de la empresa. Las claves de ' +
      'administración siguen funcionando.',
  ),
  identityOn: t('Use single sign-on', 'Usar el inicio de sesión único'),
  identityUrl: t('URL of this service', 'URL de este servicio'),
  identityRedirect: t(
    'Register this redirect URI at the provider: {uri}',
    'URI de redirección que hay que registrar en el proveedor: {uri}',
  ),
  // Each field has a label, and perhaps a help text.
  identityFields: {
    issuer: t(['Issuer', 'Exactly as in its tokens'], ['Emisor', 'Tal como figura en sus tokens']),
    clientId: t(
      ['Client ID', 'The server reads its secret from identity.client_secret_file.'],
      ['ID de cliente', 'El servidor lee su secreto de identity.client_secret_file.'],
    ),
    label: t(['Name on the button'], ['Nombre en el botón']),
    scopes: t(['Scopes to request'], ['Ámbitos solicitados']),
    subjectClaim: t(
      ['Claim with the permanent ID', 'A new claim or issuer makes everybody a new person.'],
      ['Atributo con el ID permanente', 'Con otro atributo o emisor, todos son personas nuevas.'],
    ),
    sessionLifetime: t(
      ['Session lifetime', 'From 1m to 12h'],
      ['Duración de la sesión', 'De 1m a 12h'],
    ),
  },
  identityRequire: t('Claims that everybody needs', 'Atributos exigidos a todos'),
  identityRules: t('Roles by group', 'Funciones por grupo'),
  identityRulesHelp: t(
    'The first rule whose claims all match gives the role. Other people need an invitation.',
    'La primera regla cuyos atributos coinciden da la función. Los demás necesitan invitación.',
  ),
  identityRule: t('Rule', 'Regla'),
  identityAddRule: t('Add a rule', 'Añadir una regla'),
  identityRaise: t('Move up', 'Subir'),
  identityIssuers: t('Issuers for workloads', 'Emisores para cargas de trabajo'),
  identityIssuersHelp: t(
    'Workloads can trust these platforms. Changing one ends the sessions of its workloads.',
    'Las cargas de trabajo pueden confiar en estas plataformas. Cambiar una termina sus sesiones.',
  ),
  identityAddIssuer: t('Add an issuer', 'Añadir un emisor'),
  identityJwks: t('Public keys (JWKS)', 'Claves públicas (JWKS)'),
  identityJwksHelp: t(
    'Needed only if the server can’t fetch them, as with most Kubernetes clusters.',
    'Solo hacen falta si el servidor no puede obtenerlas, como suele pasar con Kubernetes.',
  ),
  identityBreakGlass: t('Break-glass keys', 'Claves de emergencia'),
  identityBreakGlassHelp: t(
    'Each change made with a selected key raises a notice, which a webhook can receive.',
    'Cada cambio hecho con una clave marcada genera un aviso, que un webhook puede recibir.',
  ),
  identitySaved: t('The configuration was saved.', 'Configuración guardada.'),
  identityEndsSessions: t(
    'Saving signs out everybody who uses single sign-on.',
    'Al guardar se cierran las sesiones de todas las personas.',
  ),
  identityTest: t('Test', 'Prueba'),
  identityTestHelp: t(
    'The server contacts each provider in the saved configuration.',
    'El servidor contacta con cada proveedor de la configuración guardada.',
  ),
  identityRunTest: t('Run the test', 'Hacer la prueba'),
  identityPassed: t('All checks passed.', 'Todo es correcto.'),
  identityFailed: t('A check failed.', 'Falló una comprobación.'),
  identityError: t('failed', 'error'),
  identityChecks: {
    trust: t('Trust', 'Confianza'),
    discovery: t('Discovery', 'Descubrimiento'),
    keys: t('Signing keys', 'Claves de firma'),
    client: t('Client', 'Cliente'),
    'sign-in': t('Sign-in', 'Inicio de sesión'),
  } as Record<string, string>,

  // # Webhooks and their notices
  noticeTypes: {
    'api_key.created': t('Key created', 'Clave creada'),
    'api_key.updated': t('Key changed', 'Clave modificada'),
    'api_key.rotated': t('Key rotated', 'Clave rotada'),
    'api_key.suspended': t('Key suspended', 'Clave suspendida'),
    'api_key.resumed': t('Key resumed', 'Clave reactivada'),
    'api_key.revoked': t('Key revoked', 'Clave revocada'),
    'api_key.expiring': t('Key expires soon', 'Clave a punto de caducar'),
    'api_key.quota_reached': t('Quota running out', 'Cuota a punto de agotarse'),
    'api_key.used_after_end': t('Ended key still in use', 'Clave no válida aún en uso'),
    'identity.break_glass_used': t('Break-glass key used', 'Clave de emergencia usada'),
    'review.overdue': t('Review overdue', 'Revisión fuera de plazo'),
    'api_key.unused': t('Unused key to be suspended', 'Clave sin uso a punto de suspenderse'),
  },
  noticesOfKeys: t('All about keys', 'Todos los de claves'),
  webhookStates: {
    ok: t('Active', 'Activo'),
    retrying: t('Retrying', 'Reintentando'),
    blocked: t('Blocked', 'Bloqueado'),
    secret_missing: t('Secret missing', 'Sin secreto'),
    gone: t('Stopped', 'Detenido'),
  },
  webhookStateHelp: {
    retrying: t(
      'Failed notices are retried automatically. A successful test retries them now.',
      'Los avisos fallidos se reintentan solos. Una prueba correcta los reintenta ahora.',
    ),
    blocked: t(
      'Too many notices have failed. New ones wait until the receiver accepts these.',
      'Han fallado demasiados avisos. Los nuevos esperan hasta que el receptor los acepte.',
    ),
    gone: t(
      'The receiver answered 410. New notices try again, and any success resumes delivery.',
      'El receptor respondió 410. La entrega se reanuda en cuanto acepte un aviso nuevo.',
    ),
    secret_missing: secretMissing,
  } as Partial<Record<WebhookState, string>>,
  attemptErrors: {
    ...{
      bad_status: t(
        'The receiver answered {status}. Only 2xx counts; redirects are not followed.',
        'El receptor respondió {status}. Solo vale 2xx; no se siguen redirecciones.',
      ),
      address_not_allowed: t(
        'This address is not allowed. A private one must be in notices.allowed_networks.',
        'Esta dirección no está permitida. Una privada debe estar en notices.allowed_networks.',
      ),
      name_not_resolved: t(
        'The server could not resolve the host name.',
        'El servidor no pudo resolver el nombre.',
      ),
      connection_failed: t(
        'The connection failed. Check the port and the firewall.',
        'Falló la conexión. Revisar el puerto y el cortafuegos.',
      ),
      tls_failed: t(
        'TLS failed. Check the certificate; a private CA must be in notices.ca.',
        'Falló TLS. Revisar el certificado; una CA privada debe estar en notices.ca.',
      ),
      timeout: t('The receiver did not answer in time.', 'El receptor no respondió a tiempo.'),
      invalid_response: t('The answer is not valid HTTP.', 'La respuesta no es HTTP válido.'),
      proxy_failed: t(
        'The proxy failed. Check notices.proxy.',
        'Falló el proxy. Revisar notices.proxy.',
      ),
    },
    secret_missing: secretMissing,
  },
  attemptDelivered: t('Delivered: {status} in {ms} ms.', 'Entregado: {status} en {ms} ms.'),
  webhooksHelp: t(
    'A webhook tells your server when a key changes, expires soon or runs out of quota.',
    'Un webhook avisa a otro servidor cuando una clave cambia, va a caducar o agota su cuota.',
  ),
  webhooksEmpty: t('No webhook yet', 'Aún no hay webhooks'),
  webhooksCreate: t('New webhook', 'Nuevo webhook'),
  webhooksSubmit: t('Create webhook', 'Crear webhook'),
  webhookUrlHelp: t('Its path is never shown again.', 'Su ruta no se vuelve a mostrar.'),
  webhookUrlKept: t(
    'Leave it empty to keep the current one.',
    'Dejar en blanco para conservar la actual.',
  ),
  webhookNotices: t('Notices', 'Avisos'),
  webhookNotice: t('Notice', 'Aviso'),
  webhookChooseOne: t('Choose at least one.', 'Elegir al menos uno.'),
  webhookSecret: t('Store this secret now', 'Guardar este secreto ahora'),
  webhookSecretHelp: t(
    'It is shown only this once. The receiver verifies signatures with it (Standard Webhooks).',
    'Se muestra solo esta vez. El receptor verifica las firmas con él (Standard Webhooks).',
  ),
  webhookSecretLabel: t('The new secret', 'El nuevo secreto'),
  webhookSecretDone: t('I have stored the secret', 'El secreto está guardado'),
  webhookSecretEnds: t(
    'The signing key was replaced. Replace the secret before {time}.',
    'Se cambió la clave de firma. Hay que cambiar el secreto antes del {time}.',
  ),
  webhookRotate: t('Replace secret', 'Cambiar secreto'),
  webhookRotateHelp: t(
    'Until the old secret ends, notices are signed with both.',
    'Hasta que termine el secreto anterior, los avisos se firman con ambos.',
  ),
  webhookGrace: t('The old secret ends', 'El secreto anterior termina'),
  webhookPaused: t('Paused until', 'En pausa hasta'),
  webhookHeaders: t('Headers', 'Cabeceras'),
  webhookHeadersSet: t('Set headers and credentials', 'Definir cabeceras y credenciales'),
  webhookHeadersHelp: t(
    'They replace all earlier ones, and are never shown again.',
    'Sustituyen a todas las anteriores y no se vuelven a mostrar.',
  ),
  webhookHeader: t('Header', 'Cabecera'),
  webhookHeaderForm: t('Name: value', 'Nombre: valor'),
  webhookUser: t('User name (Basic)', 'Usuario (Basic)'),
  webhookPassword: t('Password', 'Contraseña'),
  webhookTest: t('Send a test', 'Enviar una prueba'),
  webhookTested: t('Test:', 'Prueba:'),
  webhookLast: t('Last attempt', 'Último intento'),
  webhookCursor: t('Sent up to event', 'Enviado hasta el evento'),
  webhookBehind: t('Delay', 'Retraso'),
  webhookAside: t('Being retried', 'En reintento'),
  webhookGivenUp: t('Given up', 'Abandonados'),
  webhookAttempts: t('Attempts', 'Intentos'),
  webhookNoFailures: t('No failed notices', 'No hay avisos fallidos'),
  webhookAgain: t('Send again', 'Reenviar'),
  webhookAgainFrom: t('From event', 'Desde el evento'),
  webhookAgainHelp: t(
    'All notices from this event on are sent with their original IDs. Earlier ones are skipped, ' +
      'even if they failed.',
    'Todos los avisos desde este evento se envían con su ID original. Los anteriores se omiten, ' +
      'aunque hayan fallado.',
  ),
  webhookRemove: t('Remove webhook', 'Eliminar webhook'),
  webhookRemoveHelp: t(
    'Nothing more is sent to {url}. This can’t be undone.',
    'No se enviará nada más a {url}. No se puede deshacer.',
  ),
  webhookSaved: t('Webhook saved', 'Webhook guardado'),
  webhookRemoved: t('Webhook removed', 'Webhook eliminado'),

  // # Texts about erasures of personal data
  erasuresTitle: t('Erasures of personal data', 'Borrados de datos personales'),
  erasuresTime: t('Time', 'Fecha'),
  erasuresKeys: t('Keys', 'Claves'),
  erasuresAccounts: t('Accounts', 'Cuentas'),
  erasuresValues: t('Other values', 'Otros valores'),
  erasuresLeft: t(
    'These are not erased, and may still name the person:',
    'Estos datos no se borran y aún pueden nombrar a la persona:',
  ),
  notErased: {
    administrator_addresses: t(
      "addresses from which they used somebody else's admin key",
      'direcciones desde las que usó una clave de administración ajena',
    ),
    administrator_names: t(
      'other names under which they signed in to the console',
      'otros nombres con los que inició sesión en la consola',
    ),
    allowed_ips: t('the allowed addresses of keys', 'las direcciones permitidas de las claves'),
    resources: t('resource IDs', 'identificadores de recursos'),
    request_ids: t('request IDs', 'identificadores de solicitudes'),
    workspaces: t(
      'workspaces, with their texts, environments and scopes',
      'espacios de trabajo, con sus textos, entornos y permisos',
    ),
    later_uses: t(
      'whatever is recorded after the erasure',
      'lo que se registre después del borrado',
    ),
    request_hashes: t(
      'hashes of requests that had an Idempotency-Key',
      'hashes de solicitudes con Idempotency-Key',
    ),
    feed_copies: t('the --feed-copy of stopped edges', 'el --feed-copy de nodos ligeros detenidos'),
    log_files: t('log files', 'archivos de registro'),
    backups: t('backups', 'copias de seguridad'),
    exports: t(
      'exports and reports that were already made',
      'exportaciones e informes ya generados',
    ),
    allowed_origins: t('the allowed origins of keys', 'los orígenes permitidos de las claves'),
    read_filters: t(
      'scopes, resources and origins in recorded reads of the history',
      'permisos, recursos y orígenes en las consultas del historial',
    ),
    operator_labels: t(
      'labels of archives, and names and addresses of nodes',
      'etiquetas de archivos, y nombres y direcciones de nodos',
    ),
    shared_accounts: t(
      'accounts that others share, apart from texts that name the person',
      'cuentas compartidas, salvo los textos que nombran a la persona',
    ),
    values_in_use: t(
      'other owners, their current metadata, and current webhook URLs',
      'otros propietarios, sus metadatos actuales y las URL actuales de webhooks',
    ),
    other_spellings: t(
      'texts in other records that name the person in another way',
      'textos de otros registros que nombran a la persona de otra forma',
    ),
    identity_rules: t(
      'the identity document, and the claims that workloads trust',
      'el documento de identidad y los claims en los que confían las cargas de trabajo',
    ),
    session_marks: t(
      'hashes of the erased names, keyed with the signing key',
      'hashes de los nombres borrados, calculados con la clave de firma',
    ),
  } as Record<string, string>,

  // # The cluster
  clusterSingle: t('This server runs alone.', 'Este servidor funciona solo.'),
  clusterSingleHelp: t(
    'It takes three voting nodes to keep checking keys when any one of them stops.',
    'Hacen falta tres nodos votantes para seguir comprobando claves si uno se detiene.',
  ),
  clusterPair: t('This cluster has only two nodes.', 'Este clúster solo tiene dos nodos.'),
  joinTitle: t('Add a node', 'Añadir un nodo'),
  joinFields: {
    firstPeer: t('This server: address for other nodes', 'Este servidor: dirección entre nodos'),
    api: t('New node: address of its API', 'Nuevo nodo: dirección de su API'),
    peer: t('New node: address for other nodes', 'Nuevo nodo: dirección entre nodos'),
    data: t('New node: data directory', 'Nuevo nodo: directorio de datos'),
  },
  joinIncomplete: t(
    'Fill in every field. An address is a host and a port, such as 10.0.0.2:8480.',
    'Complete todos los campos. Una dirección es un host y un puerto, como 10.0.0.2:8480.',
  ),
  joinLoopback: t(
    'Another machine can’t reach this server at a loopback address. Open the console at an ' +
      'address that the new node can reach.',
    'Otro equipo no llega a este servidor por una dirección local. Abra la consola en una ' +
      'dirección accesible para el nuevo nodo.',
  ),
  joinSteps: {
    certificates: t(
      'Create the certificates of all nodes in one directory. Keep cluster.key off the nodes, ' +
        'because they trust whatever it signs.',
      'Cree los certificados de todos los nodos en un mismo directorio. Guarde cluster.key ' +
        'fuera de los nodos, porque confían en todo lo que firma.',
    ),
    restart: t(
      'Copy cluster.pem and the node-1 files to this server, and restart it with these flags ' +
        'added. A temporary ledger (--dev) can’t be part of a cluster.',
      'Copie cluster.pem y los archivos node-1 a este servidor y reinícielo añadiendo estas ' +
        'opciones. Un registro temporal (--dev) no puede formar un clúster.',
    ),
    key: t(
      'With your admin key in KEYLEDGER_TOKEN, create a key for joining.',
      'Con su clave de administración en KEYLEDGER_TOKEN, cree una clave para unirse.',
    ),
    start: t(
      'Copy the files that this command names to the new node, and run it there, without init. ' +
        'If you have changed election_timeout, give the new node the same value.',
      'Copie al nuevo nodo los archivos que nombra este comando y ejecútelo allí, sin init. ' +
        'Si cambió election_timeout, use el mismo valor en el nuevo nodo.',
    ),
  },
  clusterWell: (voters: number) =>
    t(
      `All ${voters} voting nodes are available.`,
      `Los ${voters} nodos con voto están disponibles.`,
    ),
  clusterSome: (live: number, voters: number) =>
    t(
      `${live} of ${voters} voting nodes are available.`,
      `${live} de ${voters} nodos con voto están disponibles.`,
    ),
  clusterNoLeader: t(
    'The cluster has no leader: keys can’t be changed.',
    'El clúster no tiene líder: no se pueden cambiar claves.',
  ),
  clusterSilent: (name: string) => t(`${name} does not respond`, `${name} no responde`),
  clusterSilentFor: (time: string) =>
    t(`No response for ${time}.`, `Sin respuesta desde hace ${time}.`),
  clusterCanLose: (value: number) =>
    t(
      value === 0
        ? 'If one more voting node stops, no key can be checked or changed.'
        : `${count(value, 'more voting node', 'more voting nodes')} can stop without consequences.`,
      value === 0
        ? 'Si se detiene otro nodo con voto, no se podrán comprobar ni cambiar claves.'
        : `Puede faltar ${count(value, 'nodo con voto más', 'nodos con voto más')}.`,
    ),
  clusterStart: t(
    'Start it again. It catches up by itself.',
    'Reiniciarlo. Se pone al día por sí mismo.',
  ),
  clusterLost: t(
    'Is the machine lost? Add a new node first, then remove this one.',
    '¿Se perdió la máquina? Primero se añade un nodo nuevo; después se elimina este.',
  ),
  clusterRemove: t('Remove…', 'Eliminar…'),
  clusterRemoveTitle: (name: string) =>
    t(`Remove ${name} permanently?`, `¿Eliminar ${name} definitivamente?`),
  clusterRemoveHelp: t(
    'It can join again only as a new node. Checks that it has not reported yet are lost.',
    'Solo puede volver como nodo nuevo. Se pierden las consultas que aún no comunicó.',
  ),
  clusterRemoveType: t('Type {name} to confirm', 'Para confirmar, escribir {name}'),
  clusterRemoveSubmit: t('Remove node', 'Eliminar nodo'),
  clusterRemoved: (name: string) => t(`${name} was removed.`, `Nodo eliminado: ${name}.`),
  clusterTransfer: t('Hand over leadership…', 'Ceder el liderazgo…'),
  clusterTransferTitle: t('Hand over leadership', 'Ceder el liderazgo'),
  clusterTransferHelp: t(
    'Changes wait for a moment. Checks go on.',
    'Los cambios esperan un momento. Las comprobaciones continúan.',
  ),
  clusterTransferTo: t('New leader', 'Nuevo líder'),
  clusterTransferAny: t('The node that is most up to date', 'El nodo más actualizado'),
  clusterTransferSubmit: t('Hand over', 'Ceder'),
  clusterTransferred: t('Leadership is being handed over.', 'Se está cediendo el liderazgo.'),
  clusterCaption: t('Nodes', 'Nodos'),
  clusterNode: t('Node', 'Nodo'),
  clusterState: t('State', 'Estado'),
  clusterLive: t('Available', 'Disponible'),
  clusterDown: t('No response', 'Sin respuesta'),
  clusterRoles: {
    leader: t('Leader', 'Líder'),
    follower: t('Voter', 'Con voto'),
    learner: t('Catching up', 'Poniéndose al día'),
    edge: t('Edge', 'Borde'),
  },
  clusterApplied: t('Newest event', 'Último evento'),
  clusterLag: t('Behind by', 'Retraso'),
  clusterBackup: t('Newest backup', 'Última copia de seguridad'),
  clusterContact: t('Last contact {time}', 'Último contacto: {time}'),
  clusterDisk: t('Free disk space', 'Disco libre'),
  clusterCertificate: t('Certificate expires', 'El certificado caduca'),
  clusterVersion: t('Version', 'Versión'),
  clusterFull: (name: string) =>
    t(`${name} is running out of disk space`, `A ${name} le queda poco espacio en disco`),
  clusterDiskLow: t(
    'New keys, new workspaces and backups are refused until there is more space. Checks and ' +
      'revocations go on.',
    'Hasta que haya más espacio se rechazan claves y espacios nuevos y copias de seguridad. Las ' +
      'consultas y revocaciones continúan.',
  ),
  clusterDiskCritical: t(
    'The node writes little more than revocations. Free some space soon: it recovers by itself.',
    'El nodo ya escribe poco más que revocaciones. Hace falta liberar espacio pronto. Después ' +
      'se recupera por sí mismo.',
  ),
  clusterFormat: t('Ledger format', 'Formato del registro'),
  retentionForever: t(
    'The details of all checks are kept.',
    'Se conservan los detalles de todas las consultas.',
  ),
  retentionKept: t(
    'The details of checks are kept for {time}.',
    'Los detalles de las consultas se conservan durante {time}.',
  ),
  retentionRemoved: t(
    'Those from before {date} were removed.',
    'Se eliminaron los anteriores al {date}.',
  ),
  clusterHere: t('This node', 'Este nodo'),
  clusterClock: (seconds: string) =>
    t(`Its clock is off by ${seconds} s`, `Su reloj se desvía ${seconds} s`),
  edgesTitle: t('Light edges', 'Nodos ligeros'),
  edgesGroups: t('Edge groups', 'Grupos de nodos ligeros'),
  edgesNone: t('No edges', 'Sin nodos'),
  edgesGroup: t('Group', 'Grupo'),
  edgesDisclosed: t('Personal data', 'Datos personales'),
  edgesRoundTrip: t('Round trip', 'Ida y vuelta'),
  edgesStarted: t('Started', 'Inicio'),
  edgesSearch: t('Name, group or version', 'Nombre, grupo o versión'),
  edgesStates: {
    current: t('Current', 'Al día'),
    slow: t('Slow', 'Lento'),
    silent: t('Silent', 'Sin contacto'),
  },
  edgesOverdue: t('Reports overdue', 'Informes atrasados'),
  edgesRenewalsFail: t('renewals fail', 'no logra renovar'),
  edgesRestricted: t('Keeps restrictions', 'Mantiene restricciones'),
  edgesShown: (shown: string, all: string) => t(`${shown} of ${all}`, `${shown} de ${all}`),
  edgesHelp: t(
    'Slow and silent edges may miss revocations, so by default they deny checks. ' +
      'Run “keyledger doctor” on them.',
    'Un nodo lento o sin contacto puede perder revocaciones, y por defecto no comprueba claves. ' +
      'Ejecute en él «keyledger doctor».',
  ),

  // # Tables, filters and ranges of dates
  tableSort: t('Sort by', 'Ordenar por'),
  tableDirections: {
    ascending: t('ascending', 'ascendente'),
    descending: t('descending', 'descendente'),
  },
  tableSelect: (name: string) => t(`Select ${name}`, `Seleccionar ${name}`),
  tableSelectShown: t('Select all rows shown', 'Seleccionar todas las filas mostradas'),
  tableSelectMatches: (total?: number) =>
    t(
      `Select all matches${total ? ` (${number(total)})` : ''}`,
      `Seleccionar todos los resultados${total ? ` (${number(total)})` : ''}`,
    ),
  tableSelected: (rows: number) =>
    t(`${number(rows)} selected`, count(rows, 'fila seleccionada', 'filas seleccionadas')),
  tableHidden: (rows: number) => t(`(${number(rows)} not shown)`, `(${number(rows)} sin mostrar)`),
  tableClear: t('Clear', 'Quitar'),
  tableNotSelected: t('The selection has not changed.', 'La selección no ha cambiado.'),
  tableTooMany: (most: number) =>
    t(
      `More than ${number(most)} rows match. Narrow the filters.`,
      `Hay más de ${number(most)} filas. Hay que acotar los filtros.`,
    ),
  tableProgress: (rows: number) =>
    t(`Cancel (${number(rows)} read)`, `Cancelar (${count(rows, 'leída', 'leídas')})`),
  tableExport: t('Export CSV', 'Exportar CSV'),
  tableExported: (rows: number) =>
    t(
      `Exported ${count(rows, 'row', 'rows')}.`,
      `${count(rows, 'fila exportada', 'filas exportadas')}.`,
    ),
  tableNotExported: t('Nothing was exported.', 'No se exportó nada.'),
  filterChips: t('Filters', 'Filtros'),
  filterRemove: t(', remove filter', ', quitar el filtro'),
  rangePeriod: t('Period', 'Periodo'),
  rangeCustom: t('Custom dates', 'Otras fechas'),
  rangeBackwards: t('The last day is before the first.', 'El último día es anterior al primero.'),

  // # Customers and plans
  causeTitle: t('Denied checks', 'Consultas denegadas'),
  causeSince: (n: number, time: string) =>
    t(
      `${number(n)} denied since ${time}.`,
      `${count(n, 'denegada', 'denegadas')} desde ${time}.`,
    ),
  causeUntil: (n: number, time: string) =>
    t(
      `${number(n)} denied until ${time}.`,
      `${count(n, 'denegada', 'denegadas')} hasta ${time}.`,
    ),
  causeClock: (time: string) => t(time, `${time.startsWith('01') ? 'la' : 'las'} ${time}`),
  causeDay: (day: string) => t(day, `el ${day}`),
  causeBlocked: t('The next check will be denied.', 'La próxima consulta se denegará.'),
  causeLast: (time: string) => t(`Last denial: ${time}.`, `Última denegación: ${time}.`),
  causeEarlier: (n: number) =>
    t(`${number(n)} more before a pause.`, `Hubo ${number(n)} más antes de una pausa.`),
  causeOtherKeys: (n: number) =>
    t(
      `${count(n, 'other key', 'other keys')} got the same error.`,
      `El mismo error afecta a ${count(n, 'clave', 'claves')} más.`,
    ),
  causeNone: t(
    'No check was denied in the last 24 hours.',
    'Ninguna consulta denegada en las últimas 24 horas.',
  ),
  causeNoneHelp: t(
    'A missing or mistyped token belongs to no customer, and isn’t counted here.',
    'Un token ausente o mal escrito no es de ningún cliente y no cuenta aquí.',
  ),
  causePartial: t(
    'There are too many keys to read them all, so some denials may be missing.',
    'Hay demasiadas claves para leerlas todas: pueden faltar denegaciones.',
  ),
  causeRaise: t('Raise', 'Aumentar'),
  causeEdit: t('Edit key', 'Editar clave'),
  causes: {
    quota: t('{who} has used {used} of {total}.', '{who} ha usado {used} de {total}.'),
    quotaShared: t(
      '{who} has used {used} of {total}; {heaviest} used {part}.',
      '{who} ha usado {used} de {total}; {heaviest} usó {part}.',
    ),
    quotaTooSmall: t(
      'The last denied check cost more than the {left} left.',
      'La última consulta denegada costaba más de lo que queda: {left}.',
    ),
    quotaDebt: t(
      'Charges have left a debt of {left}.',
      'Los cargos han dejado una deuda de {left}.',
    ),
    quotaResets: t('Resets {resets}.', 'Se reinicia {resets}.'),
    quotaStays: t('This quota never resets.', 'Esta cuota no se reinicia.'),
    quotaRefilled: t(
      '{who} ran out of quota, but has {left} left now.',
      '{who} agotó su cuota, pero ahora dispone de {left}.',
    ),
    quotaUnknown: t(
      'Checks of {key} cost more than it or its account had left.',
      'Las consultas de {key} costaban más de lo que le quedaba a ella o a su cuenta.',
    ),
    rate: t(
      '{who} went over the rate limit of {rate}.',
      '{who} superó el límite de frecuencia de {rate}.',
    ),
    eitherRate: t(
      '{key} went over its rate limit of {rate}, or {account} over {sharedRate}.',
      '{key} superó su límite de {rate}, o {account} el de {sharedRate}.',
    ),
    suspended: t(
      '{who} has been suspended since {time}.',
      '{who} tiene el acceso suspendido desde {time}.',
    ),
    expired: t(
      '{who} has been expired since {time}.',
      '{who} tiene el acceso caducado desde {time}.',
    ),
    pending: t('{key} isn’t valid before {time}.', '{key} no es válida hasta {time}.'),
    revoked: t(
      '{key} has been revoked since {time}, but was still sent.',
      '{key} está revocada desde {time}, pero se siguió enviando.',
    ),
    oldSecret: t(
      '{key} was rotated, but a client still sent its old token.',
      '{key} se rotó, pero un programa siguió enviando el token anterior.',
    ),
    insufficient_scope: t(
      '{key} lacks the scope {values}.',
      'A {key} le falta el permiso {values}.',
    ),
    ip_not_allowed: t(
      '{key} was used from another address. It allows only {values}.',
      '{key} se usó desde otra dirección. Solo admite {values}.',
    ),
    origin_not_allowed: t(
      '{key} was used from another origin. It allows only {values}.',
      '{key} se usó desde otro origen. Solo admite {values}.',
    ),
    wrong_resource: t(
      '{key} was used for another resource. It is only for {values}.',
      '{key} se usó para otro recurso. Solo vale para {values}.',
    ),
    wrong_environment: t(
      '{key} was used in another environment. It is only for {values}.',
      '{key} se usó en otro entorno. Solo vale para {values}.',
    ),
    wrong_workspace: t(
      '{key} was used for another workspace. It belongs to {values}.',
      '{key} se usó para otro espacio. Pertenece a {values}.',
    ),
    derived: t(
      'A token derived from {key} was denied: {code}. The client needs a new one.',
      'Se denegó un token derivado de {key}: {code}. Hace falta uno nuevo.',
    ),
    resolved: t(
      '{who} was denied ({code}), but that cause has ended.',
      '{who} tuvo denegaciones ({code}), pero esa causa ya no se da.',
    ),
    other: t('{key} was denied: {code}.', 'Se denegó {key}: {code}.'),
  },
  whyTry: t('Try a check against the rules', 'Probar una consulta'),
  whyOthers: t('The other rules', 'Las demás reglas'),
  whoCustomer: (name: string) =>
    t(
      `for “${name}” in the portal, name not verified`,
      `para «${name}» en el portal, nombre sin verificar`,
    ),
  changeAllowed: (n: number) => t(`${number(n)} allowed`, count(n, 'aceptada', 'aceptadas')),
  raiseQuota: (name: string) => t(`Raise the quota of ${name}`, `Aumentar la cuota de ${name}`),
  raiseRate: (name: string) =>
    t(`Raise the rate limit of ${name}`, `Aumentar el límite de frecuencia de ${name}`),
  raiseLimit: t('New limit', 'Nuevo límite'),
  raiseNow: (limit: string) => t(`Now: ${limit}`, `Ahora: ${limit}`),
  raiseAbove: (limit: string) => t(`Enter more than ${limit}.`, `Escribir más de ${limit}.`),
  raiseException: t(
    'This is a lasting exception to the plan. Others on the plan keep its limit.',
    'Es una excepción permanente al plan. Los demás conservan su límite.',
  ),
  customerOne: t('Customer', 'Cliente'),
  countUnits: (n: number) => t(count(n, 'unit', 'units'), count(n, 'unidad', 'unidades')),
  countCustomers: (n: number) =>
    t(count(n, 'customer', 'customers'), count(n, 'cliente', 'clientes')),
  customersFind: t('Search by name, owner or ID', 'Nombre, propietario o ID'),
  customersEmpty: t('No customers yet', 'Aún no hay clientes'),
  customersNoMatch: t('No customer matches', 'Ningún cliente coincide'),
  customersHelp: t(
    'A customer’s keys share one plan and quota, and can be suspended together.',
    'Las claves de un cliente comparten plan y cuota, y se suspenden juntas.',
  ),
  customerViews: {
    all: t('All', 'Todos'),
    near: t('Near or over quota', 'Cuota al 80 % o más'),
    over: t('Quota used up', 'Cuota agotada'),
    refused: t('Being denied', 'Con denegaciones'),
    suspended: t('Suspended', 'Suspendidos'),
  },
  customerMatches: t('Matching customers', 'Clientes encontrados'),
  customerAllMatches: t('Show all', 'Mostrar todos'),
  customerNew: t('New customer', 'Nuevo cliente'),
  customerCreate: t('Create customer', 'Crear cliente'),
  customerOwnerHelp: t(
    'Your own ID of them. Every key with this owner belongs to them.',
    'Su ID en la empresa. Toda clave con este propietario le pertenece.',
  ),
  customerNoQuota: t('No quota', 'Sin cuota'),
  customerNoKeys: t('This customer has no keys.', 'Este cliente no tiene claves.'),
  customerInList: t('Show in the key list', 'Ver en la lista'),
  customerPortal: t('Open their portal', 'Abrir su portal'),
  customerNoTab: t(
    'The browser blocked the new tab. Allow pop-ups for this page.',
    'El navegador bloqueó la pestaña. Hay que permitir las ventanas emergentes.',
  ),
  customerErase: t('Erase…', 'Borrar…'),
  customerSuspend: t('Suspend customer', 'Suspender cliente'),
  customerSuspendHelp: t(
    'All keys in this account are denied until you resume it. They keep their tokens.',
    'Todas las claves de esta cuenta se deniegan hasta reanudarla. Conservan sus tokens.',
  ),
  customerResumeHelp: t(
    'Keys that were suspended on their own stay suspended.',
    'Las claves suspendidas por separado siguen suspendidas.',
  ),
  customerSuspended: (name: string) => t(`${name} is suspended.`, `${name}: acceso suspendido.`),
  customerResumed: (name: string) =>
    t(`${name} is no longer suspended.`, `${name}: suspensión levantada.`),
  customerNewestKeys: (n: number) =>
    t(
      `This covers only the newest ${number(n)} keys.`,
      `Solo abarca las ${number(n)} claves más recientes.`,
    ),
  customerOtherKeys: t('Other keys', 'Otras claves'),
  customerDay: t('Day (UTC)', 'Día (UTC)'),
  customerCost: (n: number) =>
    t(`Cost: ${count(n, 'unit', 'units')}.`, `Coste: ${count(n, 'unidad', 'unidades')}.`),
  usageExcess: (n: number) =>
    t(
      `Excess from overdrafts: ${count(n, 'unit', 'units')}.`,
      `Permitido por descubiertos: ${count(n, 'unidad', 'unidades')}.`,
    ),
  customerChartPartial: (n: number, all: number) =>
    t(
      `The chart shows the busiest ${number(n)} of ${number(all)} keys.`,
      `El gráfico muestra las ${number(n)} claves más usadas de ${number(all)}.`,
    ),
  customerId: t('Customer ID', 'ID del cliente'),
  customerThe: t('The customer', 'El cliente'),
  customerIdIsToken: t(
    'This is a token. Enter your own ID of the customer.',
    'Esto es un token. Escriba el ID del cliente.',
  ),
  customerExists: t('A customer with this ID already exists.', 'Ya existe un cliente con este ID.'),
  customerExpiryHelp: t(
    'For a trial, enter its last day. After that, all their keys are denied.',
    'Para una prueba, indique su último día. Después se deniegan todas sus claves.',
  ),
  customerAdvanced: t('Advanced: rate limits and caps', 'Avanzado: límites de frecuencia y topes'),
  customerBillingHelp: t(
    'Billing periods start on this day of the week, month or year.',
    'Los períodos empiezan ese día de la semana, del mes o del año.',
  ),
  customerRefundHelp: t(
    'Comes off the bill. Units of earlier periods become an adjustment.',
    'Se descuenta de la factura. Lo de períodos anteriores pasa a ser un ajuste.',
  ),
  customerClose: t('Close account', 'Cerrar cuenta'),
  customerCloseHelp: t(
    'Their portal sessions and billing period end. Their statements remain.',
    'Terminan sus sesiones del portal y su período. Sus extractos se conservan.',
  ),
  customerCloseType: t('Type {name} to confirm', 'Escriba {name} para confirmar'),
  customerClosed: t('Closed', 'Cerrada'),
  customerClosedOn: (time: string) =>
    t(`This account was closed on ${time}.`, `Esta cuenta se cerró el ${time}.`),
  customerReopen: t('Reopen', 'Reabrir'),
  customerReopenHelp: t(
    'Their keys stay revoked, and what they have used still counts.',
    'Sus claves siguen revocadas, y lo ya consumido sigue contando.',
  ),
  accountsOne: t('Account', 'Cuenta'),
  accountsPlain: t('Account, not a customer', 'Cuenta, no cliente'),
  accountsPlainHelp: t(
    'This account isn’t a customer. It has no statements and doesn’t cover the owner’s other keys.',
    'Esta cuenta no es un cliente: no tiene extractos ni abarca otras claves del propietario.',
  ),
  accountsCloseHelp: t(
    'All keys of this account are revoked permanently.',
    'Todas las claves de esta cuenta se revocan definitivamente.',
  ),
  adoptOne: t('Convert to customer', 'Convertir en cliente'),
  adoptAll: t('Convert to customers', 'Convertir en clientes'),
  adoptConfirm: t('Convert', 'Convertir'),
  adoptHelp: t(
    'A customer has one plan and one bill for all keys. Balances are kept. This can’t be undone.',
    'Un cliente tiene un solo plan y una factura. Los saldos se conservan. No se puede deshacer.',
  ),
  adoptMerge: t(
    'Let keys with equal but separate limits share one allowance',
    'Unir en uno los límites iguales que hoy se cuentan por separado',
  ),
  adoptExpiring: t(
    'Include owners whose keys all expire, as customers who don’t',
    'Incluir a quienes solo tienen claves que caducan, como clientes sin vencimiento',
  ),
  adoptPreview: (ready: number, unclear: number) =>
    t(
      `Ready: ${number(ready)}. Left unchanged: ${number(unclear)}.`,
      `Listos: ${number(ready)}. Quedan sin cambios: ${number(unclear)}.`,
    ),
  adoptObstacle: t('Why they are left unchanged', 'Por qué queda sin cambios'),
  // The server's explanations of these rules are written for the command line.
  adoptObstacles: {
    limits_differ: t(
      'Their limits differ. Make them equal, or convert on the owner’s page and enter limits.',
      'Sus límites difieren. Igualarlos, o convertir desde su página e indicar los límites.',
    ),
    limits_separate: t(
      'Their keys are counted separately and would get less together. You can allow that above.',
      'Sus claves se cuentan por separado y juntas recibirían menos. Se puede permitir arriba.',
    ),
    keys_expire: t(
      'All their keys expire, and a customer could replace them. You can allow that above.',
      'Todas sus claves caducan, y un cliente podría sustituirlas. Se puede permitir arriba.',
    ),
  } as Record<string, string | undefined>,
  adoptWarned: t('As a customer, with warnings', 'Como cliente, con advertencias'),
  adoptWarnings: {
    ips_not_inherited: t(
      'New portal keys will work from any address',
      'Las claves nuevas del portal funcionarán desde cualquier dirección',
    ),
    origins_not_inherited: t(
      'New portal keys will work from any website',
      'Las claves nuevas del portal funcionarán desde cualquier sitio web',
    ),
    portal_unblocked: t(
      'A suspended key will no longer block new portal keys',
      'Una clave suspendida ya no impedirá crear claves en el portal',
    ),
    keys_keep_limits: t(
      'Some keys keep their own limits',
      'Algunas claves conservan sus propios límites',
    ),
  },
  adoptTerms: t('As a customer', 'Como cliente'),
  adoptState: t('Enter their limits', 'Indicar sus límites'),
  adoptDone: (n: number, all: number) =>
    t(`Converted ${number(n)} of ${number(all)}.`, `Convertidos: ${number(n)} de ${number(all)}.`),
  newKeyOwnerHasAccount: t(
    'This owner has an account. Its plan, or a suspension, applies only to the keys in it.',
    'Este propietario tiene una cuenta. Su plan o suspensión solo afecta a las claves incluidas.',
  ),
  newKeyOfCustomer: (name: string, plan: string) =>
    t(
      `The key will belong to the customer ${name} (${plan}).`,
      `La clave pertenecerá al cliente ${name} (${plan}).`,
    ),
  newKeyDefaultPlan: (plan: string) =>
    t(
      `If this is the owner’s first key, they become a customer on ${plan}.`,
      `Si es su primera clave, el propietario pasa a ser cliente con el plan ${plan}.`,
    ),
  newKeyNoCustomer: t(
    'No customer has this ID, and this workspace requires one.',
    'Ningún cliente tiene este ID, y este espacio de trabajo exige uno.',
  ),
  workspacesDefaultPlan: t('Default plan', 'Plan predeterminado'),
  workspacesDefaultPlanHelp: t(
    'A new owner becomes a customer on this plan with their first key.',
    'Un propietario nuevo pasa a ser cliente de este plan con su primera clave.',
  ),
  workspacesOwners: t('Owners of new keys', 'Propietarios de las claves nuevas'),
  workspacesOwnersDefault: t(
    'Only customers, once there are any',
    'Solo clientes, en cuanto haya alguno',
  ),
  workspacesOwnersAny: t('Anybody', 'Cualquiera'),
  workspacesRequireCustomer: t(
    'Every new key must belong to a customer',
    'Toda clave nueva debe pertenecer a un cliente',
  ),
  workspacesAnyOwner: t(
    'A mistyped owner then gets a key that has no plan and is on no statement.',
    'Así, un propietario mal escrito obtiene una clave sin plan que no se factura.',
  ),
  workspacesLimitScopes: t(
    'Limit the scopes of keys that are bound to a resource',
    'Limitar los permisos de las claves vinculadas a un recurso',
  ),
  workspacesScopesUnlimited: t(
    'Without this, such a key can have any scope, and so may change its own resource.',
    'Sin esto, una clave así puede tener cualquier permiso y cambiar su propio recurso.',
  ),
  planKeyRate: t('Rate limit per key', 'Límite por clave'),
  planKeyRateWindow: t('Each key is counted per', 'Cada clave se cuenta por'),
  planPerKey: (rate: string) => t(`${rate} for each key`, `${rate} para cada clave`),
  planStart: t('Takes effect', 'Entra en vigor'),
  planStarts: {
    now: t('Now', 'Ahora'),
    later: t('At the end of the period', 'Al final del período'),
  },
  planPeriodEnds: (time: string) =>
    t(`The period ends on ${time}.`, `El período termina el ${time}.`),
  planNext: (plan: string, time: string) =>
    t(`Moves to ${plan} on ${time}.`, `Pasa a ${plan} el ${time}.`),
  trialEnd: t('End the trial', 'Terminar la prueba'),
  trialEndHelp: t(
    'The customer no longer expires, and a billing period starts on the billing date.',
    'El cliente ya no caduca, y empieza un período en la fecha de facturación.',
  ),
  trialStays: (time: string) =>
    t(
      `The expiry stays, so all their keys are denied from ${time}.`,
      `La caducidad se mantiene: se deniegan todas sus claves desde el ${time}.`,
    ),
  planKeep: t('Keep the current plan', 'Mantener el plan actual'),
  planReplacesNext: t(
    'This replaces the scheduled change.',
    'Esto sustituye al cambio programado.',
  ),
  planOwnStays: (limits: string) =>
    t(
      `Their own limits will still override the plan: ${limits}`,
      `Sus propios límites seguirán prevaleciendo: ${limits}`,
    ),
  quotaAsPlan: t('as in the plan', 'como en el plan'),
  quotaPerBillingMonth: t('per billing month', 'por mes de facturación'),
  unitsActions: {
    credit: t('Add credits', 'Añadir créditos'),
    withdraw: t('Take back credits', 'Retirar créditos'),
    charge: t('Charge', 'Cargar'),
    refund: t('Refund', 'Reembolsar'),
  },
  unitsHelp: {
    credit: t(
      'Spent after the quota is used up. They don’t expire.',
      'Se gastan al agotarse la cuota. No caducan.',
    ),
    withdraw: t(
      'Only unspent credits can be taken back.',
      'Solo se pueden retirar los créditos sin gastar.',
    ),
    charge: t(
      'Added to the bill and taken from the quota, even below zero.',
      'Se factura y se descuenta de la cuota, incluso por debajo de cero.',
    ),
    refund: t('Gives back units that this key has used.', 'Devuelve unidades que usó esta clave.'),
  },
  metersTitle: t('Meters', 'Medidores'),
  meterOne: t('Meter', 'Medidor'),
  metersHelp: t(
    'A meter counts one thing that you sell, such as emails. Plans can limit each meter.',
    'Un medidor cuenta algo que se vende, como correos. Los planes pueden limitar cada medidor.',
  ),
  meterAdd: t('Add a meter', 'Añadir un medidor'),
  meterName: t('Name of the meter', 'Nombre del medidor'),
  meterNameForm: t(
    'Enter a new name that starts with a letter and has no spaces.',
    'Escriba un nombre nuevo que empiece por una letra y no tenga espacios.',
  ),
  meterScopesHelp: t(
    'A check that asks for one of these scopes counts its cost on this meter.',
    'Una consulta que pide uno de estos permisos cuenta su coste en este medidor.',
  ),
  meterSettled: t('Balance updated', 'Saldo actualizado'),
  meterCap: t('Customer’s overage cap', 'Tope de exceso del cliente'),
  meterCapHelp: t(
    'The customer can set this in the portal, to allow less overage than you do.',
    'El cliente puede fijarlo en el portal para permitir menos exceso.',
  ),
  limitAdd: {
    quota: t('Add a quota', 'Añadir una cuota'),
    rate: t('Add a rate limit on a meter', 'Añadir un límite de frecuencia a un medidor'),
  },
  limitReset: t('Reset to the plan', 'Volver al plan'),
  limitSize: t('How many', 'Cuántas'),
  limitMeter: t('Of what', 'De qué'),
  limitMeters: {
    cost: t('Units', 'Unidades'),
    checks: t('Requests, whatever they cost', 'Solicitudes, cuesten lo que cuesten'),
  },
  limitCostHelp: t(
    'A request is one unit, unless you give it another cost. To sell other things, add meters to ' +
      'the workspace.',
    'Una solicitud es una unidad, salvo que tenga otro coste. Para vender otras cosas, añada ' +
      'medidores al espacio de trabajo.',
  ),
  limitThen: t('Beyond that', 'Más allá'),
  limitBeyond: {
    deny: t('Deny', 'Denegar'),
    some: t('Allow some overage', 'Permitir algo de exceso'),
    unlimited: t('Allow unlimited overage', 'Permitir exceso ilimitado'),
  },
  limitOverageHelp: t(
    'Statements show the overage, so that you can bill it.',
    'Los extractos muestran el exceso para poder facturarlo.',
  ),
  limitCap: t('Up to how many more', 'Hasta cuántas más'),
  limitCapHelp: t('After these, checks are denied.', 'Después se deniegan las consultas.'),
  limitPer: t('Counted for', 'Se cuenta para'),
  limitPers: {
    customer: t('All keys of the customer', 'Todas las claves del cliente'),
    key: t('Each key', 'Cada clave'),
  },
  limitExcept: t('Except checks on these meters', 'Excepto las consultas de estos medidores'),
  limitName: t('Name of the limit', 'Nombre del límite'),
  limitNameHelp: t(
    'Responses and headers call the limit by this name.',
    'Las respuestas y cabeceras usan este nombre para el límite.',
  ),
  advancedTitle: t('Advanced', 'Avanzado'),
  warningsTitle: t('Before you save', 'Antes de guardar'),
  warningsBack: t('Go back', 'Volver'),
  warningsSave: t('Save anyway', 'Guardar de todos modos'),
  namedTaken: t('Another limit has this name.', 'Otro límite tiene este nombre.'),
  namedSize: t('Limit', 'Límite'),
  namedOverage: t('Overage', 'Exceso'),
  planAdvanced: t('Advanced: rate limits and scopes', 'Avanzado: límites de frecuencia y permisos'),
  planScopesHelp: t(
    'A check then passes only if both the key and the plan have its scope.',
    'Una consulta solo se permite si la clave y el plan tienen su permiso.',
  ),
  planCapsScopes: t('Allow only some scopes', 'Permitir solo algunos permisos'),
  portalStatements: {
    '': t('Only with meters or named limits', 'Solo con medidores o límites con nombre'),
    true: t('Always', 'Siempre'),
    false: t('Never', 'Nunca'),
  },
  changeWithdrawn: t('Credits taken back', 'Créditos retirados'),
  changeAdopted: t('Became a customer', 'Conversión en cliente'),
  changeReopened: t('Reopened', 'Reapertura'),
  statementsHelp: t(
    'Each customer’s own billing period. A final statement never changes.',
    'El período de facturación de cada cliente. Un extracto definitivo no cambia.',
  ),
  statementsLastHelp: t(
    'Closed and yearly customers stay in this list. To invoice, choose a month.',
    'Los clientes cerrados o anuales siguen aquí. Para facturar, elija un mes.',
  ),
  statementsEndedIn: (month: string) =>
    t(`Ended in ${month} (UTC)`, `Terminados en ${month} (UTC)`),
  statementsEarly: t(
    'Not all statements of this month are final yet.',
    'Aún no son definitivos todos los extractos de este mes.',
  ),
  statementsShow: t('Show statements', 'Mostrar los extractos'),
  statementsFind: t('Search by customer or plan', 'Cliente o plan'),
  statementsEmpty: t('No statements for this period', 'No hay extractos de este período'),
  statementsEmptyHelp: t(
    'New customers have only a current period.',
    'Los clientes nuevos solo tienen un período actual.',
  ),
  statementsTotal: (n: number, owed: string) =>
    t(
      `${count(n, 'statement', 'statements')}, ${owed || 'no overage'} to bill.`,
      `${count(n, 'extracto', 'extractos')}, ${owed || 'ningún exceso'} por facturar.`,
    ),
  statementsUnknown: (n: number) =>
    t(`Overage unknown: ${number(n)}.`, `Con exceso desconocido: ${number(n)}.`),
  statementsOpen: (n: number) =>
    t(`Not final yet: ${number(n)}.`, `Aún provisionales: ${number(n)}.`),
  statementPeriods: {
    last: t('Last period', 'Último período'),
    current: t('Current period', 'Período actual'),
    day: t('Period of a date', 'Período de una fecha'),
  },
  // Each follows a number.
  statementParts: {
    cost: t('used', 'usadas'),
    fromPlan: t('included', 'incluidas'),
    fromCredits: t('from credits', 'de créditos'),
    overage: t('overage', 'de exceso'),
    late: t('for earlier periods', 'de períodos anteriores'),
  },
  statement: {
    usage: t('Usage', 'Uso'),
    nothing: t('No overage', 'Sin exceso'),
    unknown: t('Unknown', 'Se desconoce'),
    amount: t('To bill', 'Por facturar'),
    allowed: t('Allowed checks', 'Consultas permitidas'),
    cost: t('Cost', 'Coste'),
    used: t('Used', 'Usadas'),
    adjustments: t('Adjustments', 'Ajustes'),
    refunded: t('Refunded', 'Reembolsado'),
    credits: t('Credits added', 'Créditos añadidos'),
    excess: t('Overdraft', 'Descubierto'),
    split: t('How it was paid', 'Cómo se pagó'),
    fromPlan: t('Included', 'Incluidas'),
    fromCredits: t('From credits', 'De créditos'),
    overage: t('Overage', 'Exceso'),
    others: t('Other plans', 'Otros planes'),
    direct: t('Direct charges', 'Cargos directos'),
    formula: t(
      '“To bill” is the overage, with corrections to earlier periods. Add the plan’s fee. If you ' +
        'charge for every unit instead, also bill the included ones.',
      '«Por facturar» es el exceso, con los ajustes de períodos anteriores. Añada el precio del ' +
        'plan. Si en cambio cobra cada unidad, facture también las incluidas.',
    ),
    unsplit: t(
      'Below format 6, a ledger doesn’t record how units were paid.',
      'Antes del formato 6, el registro no guarda cómo se pagaron las unidades.',
    ),
    suspended: t('Customer suspended', 'Cliente suspendido'),
    expired: t('Customer expired', 'Cliente caducado'),
    closed: t('Customer closed', 'Cliente cerrado'),
    gaps: t('Checks may be missing', 'Pueden faltar consultas'),
    final: t('Final', 'Definitivo'),
    open: t('Open', 'Provisional'),
  },
  ownersTitle: t('Owners of keys without an account', 'Propietarios de claves sin cuenta'),
  ownerShow: t('Show all their keys', 'Ver todas sus claves'),
  ownerNoAccount: t(
    'This owner isn’t a customer, so each key has its own plan and limits.',
    'Este propietario no es cliente: cada clave tiene su plan y sus límites.',
  ),
  ownerAccounts: t(
    'Accounts of this owner and their keys:',
    'Cuentas de este propietario y de sus claves:',
  ),
  planOne: t('Plan', 'Plan'),
  planNone: t('No plan', 'Sin plan'),
  planNoneHelp: t('Only their own limits apply', 'Solo rigen sus propios límites'),
  plansAll: t('All plans', 'Todos los planes'),
  plansEmpty: t('No plans yet', 'Aún no hay planes'),
  plansFirst: t(
    'There are no plans yet. Create one in the settings.',
    'Aún no hay planes. Se crean en los ajustes.',
  ),
  plansHelp: t(
    'A plan gives each customer on it the same limits. For a trial, create a small plan, and ' +
      'give its customers an expiry date.',
    'Un plan da los mismos límites a cada cliente. Para una prueba, cree un plan pequeño y dé a ' +
      'sus clientes una fecha de caducidad.',
  ),
  planNew: t('New plan', 'Nuevo plan'),
  planCreate: t('Create plan', 'Crear plan'),
  planSlugHelp: t(
    'Your code refers to the plan by this ID, so it can’t be changed.',
    'El código se refiere al plan por este ID, que no se puede cambiar.',
  ),
  planUsers: t('Used by', 'Lo usan'),
  planSaved: (name: string) => t(`The plan ${name} was saved.`, `Plan ${name} guardado.`),
  planAffects: (users: string) =>
    t(`Changes apply at once to ${users}.`, `Los cambios se aplican de inmediato a ${users}.`),
  planDelete: t('Delete', 'Eliminar'),
  planDeleted: (name: string) => t(`The plan ${name} was deleted.`, `Plan ${name} eliminado.`),
  planInUse: (users: string) =>
    t(`Move ${users} to another plan first.`, `Antes hay que pasar ${users} a otro plan.`),
  planUnused: t(
    'Nobody is on this plan. Its history is kept.',
    'Nadie usa este plan. Su historial se conserva.',
  ),
  planChange: t('Change plan', 'Cambiar de plan'),
  planChangeTitle: (name: string) => t(`Change the plan of ${name}`, `Cambiar el plan de ${name}`),
  planMoved: (name: string, plan: string) =>
    t(`${name} is now on ${plan}.`, `${name} tiene ahora el plan ${plan}.`),
  planOwn: (limits: string) =>
    t(
      `Remove their own limits, which override the plan: ${limits}`,
      `Quitar sus propios límites, que prevalecen sobre el plan: ${limits}`,
    ),
  planOfKeys: (n: number) =>
    t(
      `Remove the separate plan or quota of ${count(n, 'key', 'keys')}, which would still apply`,
      `Quitar el plan o la cuota aparte de ${count(n, 'clave', 'claves')}, que seguiría vigente`,
    ),
  planTooSmall: (used: string) =>
    t(
      `They have already used ${used}, so this plan denies their checks at once.`,
      `Ya ha usado ${used}: con este plan sus consultas se deniegan de inmediato.`,
    ),
  planLimit: t('Limit of the plan', 'Límite del plan'),
  planException: t('An exception to the plan', 'Excepción al plan'),
  planBillingDate: t('Billing date', 'Fecha de facturación'),
  planBillingHelp: t(
    'The plan’s quota resets on this day of each week, month or year.',
    'La cuota del plan se reinicia ese día de cada semana, mes o año.',
  ),
  rateWindow: t('Counted per', 'Se cuenta por'),
  quotaStarts: t('Starts on', 'Empieza el'),
  quotaStartsHelp: t(
    'A customer’s billing date replaces this day.',
    'La fecha de facturación del cliente sustituye a este día.',
  ),
  quotaYearHelp: t(
    'Enter the month and day, such as 03-17 for March 17.',
    'Escriba el mes y el día, como 03-17 para el 17 de marzo.',
  ),
  quotaDayOfMonth: (day: string) => t(`day ${day}`, `día ${day}`),
  quotaFrom: (unit: string, start: string) =>
    t(
      `per ${unit} from ${start}`,
      `por ${{ week: 'semana', month: 'mes' }[unit] ?? 'año'} desde el ${start}`,
    ),
  quotaLost: t('Lost units', 'Unidades perdidas'),
  quotaLostHelp: t(
    'Nodes reserved these units, and neither reported their use nor returned them.',
    'Los nodos reservaron estas unidades y no notificaron su uso ni las liberaron.',
  ),
  quotaReclaim: t('Give back', 'Recuperar'),
  quotaReclaimed: (units: string) =>
    t(`Units given back: ${units}`, `Unidades recuperadas: ${units}`),
  quotaUnits: t('Units', 'Unidades'),
  quotaRefundAccountHelp: t(
    'Gives back only charges to the account itself. For units that a key used, open that key.',
    'Solo devuelve cargos hechos a la propia cuenta. Para lo que usó una clave, abre esa clave.',
  ),
  quotaRefunded: (n: number, asked: number) =>
    t(
      `Refunded ${number(n)} of the ${number(asked)} asked for.`,
      `Reembolso: ${number(n)} de ${number(asked)}.`,
    ),
  causeMore: (n: number) =>
    t(count(n, 'more cause', 'more causes'), count(n, 'causa más', 'causas más')),
  ownerEverywhere: (owner: string) =>
    t(`${owner} in all workspaces`, `${owner} en todos los espacios`),

  // # The settings of the portal
  portalTitle: t('Customer portal', 'Portal de clientes'),
  portalIntro: t(
    'Your customers see their plan and manage their own keys here, inside your product.',
    'Aquí los clientes ven su plan y gestionan sus claves, sin salir del producto.',
  ),
  portalColor: t('Brand color', 'Color de la marca'),
  portalColorHelp: t(
    'Any color works: the portal adjusts it where it would be hard to read.',
    'Sirve cualquiera: el portal lo ajusta donde costaría leerlo.',
  ),
  portalColorPick: t('Pick a color', 'Elegir un color'),
  portalColorWrong: t('Enter a color such as #5b3df5.', 'Debe ser un color como #5b3df5.'),
  portalLogo: t('Logo', 'Logotipo'),
  portalLogoHelp: t(
    'SVG, PNG, JPEG or WebP. A large image is scaled down.',
    'SVG, PNG, JPEG o WebP. Las imágenes grandes se reducen.',
  ),
  portalDarkLogo: t('Logo on dark backgrounds', 'Logotipo para fondos oscuros'),
  portalDarkLogoHelp: t(
    'Without one, your logo gets a white background there.',
    'Si falta, el logotipo se muestra allí sobre fondo blanco.',
  ),
  portalLogoChoose: t('Choose an image…', 'Elegir una imagen…'),
  portalLogoReplace: t('Replace…', 'Reemplazar…'),
  portalLogoRemove: t('Remove', 'Quitar'),
  portalLogoRefused: (name: string) =>
    t(
      `“${name}” is not an image, or has too much detail.`,
      `«${name}» no es una imagen o tiene demasiado detalle.`,
    ),
  portalFont: t('Font', 'Fuente'),
  portalFontHelp: t(
    'Visitors see the first of these that their device has.',
    'Cada visitante ve la primera que tenga su dispositivo.',
  ),
  portalRadius: t('Corner radius', 'Radio de las esquinas'),
  portalTitleEn: t('Title in English', 'Título en inglés'),
  portalTitleEs: t('Title in Spanish', 'Título en español'),
  portalGrace: t(
    'Overlap when a customer rotates a key',
    'Margen cuando un cliente rota una clave',
  ),
  portalGraceHelp: t(
    'The old key keeps working for this time, so they can switch without downtime.',
    'La clave anterior sigue funcionando ese tiempo, para cambiarla sin cortes.',
  ),
  portalGraceNone: t('None: the old key stops at once', 'Ninguno: caduca al instante'),
  portalGraceUpTo: (length: string) => t(`Up to ${length}`, `Hasta ${length}`),
  portalPreview: t('Preview', 'Vista previa'),
  portalPreviewLight: t('The portal in the light scheme', 'El portal con el tema claro'),
  portalPreviewDark: t('The portal in the dark scheme', 'El portal con el tema oscuro'),
  portalSaved: t('The portal is saved.', 'Se guardó el portal.'),
  portalEmbed: t('Put it into your product', 'Integrarlo en el producto'),
  portalStepSession: t('1. Your server opens a session', '1. El servidor abre una sesión'),
  portalStepSessionHelp: t(
    'Do this for each visit, with your own ID of the customer as the owner. ' +
      'KEYLEDGER_TOKEN is an admin key with the role Portal.',
    'Una por visita, con el identificador del cliente en owner. ' +
      'KEYLEDGER_TOKEN es una clave de administración con el rol Portal.',
  ),
  portalLanguage: t('Programming language', 'Lenguaje de programación'),
  portalTry: t('Try it as a customer', 'Probar como cliente'),
  portalTryOwner: t(
    'Spelled exactly as on their keys. A made-up owner starts without keys.',
    'Escrito exactamente como en sus claves. Uno inventado empieza sin claves.',
  ),
  portalTryIsReal: t(
    'Changes to keys in this portal are real. The history records them as yours.',
    'Los cambios en este portal son reales. El historial se los atribuye a usted.',
  ),
  portalOpen: t('Open the portal', 'Abrir el portal'),
  portalWidgets: t(
    'Let customers set the websites of widget keys',
    'Los clientes eligen los sitios web de sus widgets',
  ),
  portalCopySession: t('Copy server code', 'Copiar el código del servidor'),
  portalAnyScope: t(
    'Customers can give their keys any scope, unless the request lists some in “scopes”.',
    'Los clientes pueden dar cualquier permiso a sus claves, salvo que se limiten en «scopes».',
  ),
  portalStepFrame: t('2. Your page shows it', '2. La página lo muestra'),
  portalStepFrameHelp: t(
    'Replace SESSION_URL with the url from step 1. A plain link works too.',
    'SESSION_URL es la url del paso 1. También sirve un simple enlace.',
  ),
  portalNoOrigins: t(
    'The frame stays empty until you add your site above and save.',
    'El marco queda vacío hasta que se añada el sitio arriba y se guarde.',
  ),
  portalCopyFrame: t('Copy page code', 'Copiar el código de la página'),

  // # Reports
  reportsAbout: t(
    'Each report names the event and the signed checkpoint that it is based on.',
    'Cada informe indica el evento y el punto de control firmado en que se basa.',
  ),
  reportsAll: t('All reports', 'Todos los informes'),
  reportGroups: {
    keys: t('Keys', 'Claves'),
    access: t('Access', 'Acceso'),
    proofs: t('Proofs', 'Pruebas'),
  },
  reportKinds: {
    inventory: t(
      ['Inventory', 'Every key with its owner, scopes and dates.'],
      ['Inventario', 'Cada clave con su propietario, permisos y fechas.'],
    ),
    dormant: t(
      ['Unused keys', 'Keys that can still work, but that nobody uses.'],
      ['Claves sin uso', 'Claves que aún pueden funcionar, pero que nadie usa.'],
    ),
    'over-age': t(
      ['Old tokens', 'Keys that can still work, and were not rotated.'],
      ['Tokens antiguos', 'Claves que aún pueden funcionar y no se han rotado.'],
    ),
    'no-expiry': t(
      ['Keys without expiry', 'Keys that work until somebody revokes them.'],
      ['Claves sin caducidad', 'Claves que funcionan hasta que alguien las revoque.'],
    ),
    'over-lifetime': t(
      ['Over the maximum lifetime', 'Keys that outlive their workspace’s limit.'],
      ['Vigencia excesiva', 'Claves que superan la vigencia máxima de su espacio.'],
    ),
    access: t(
      ['Access over a period', 'Which keys could use which scopes, from when until when.'],
      ['Acceso en un periodo', 'Qué claves podían usar qué permisos, y entre qué fechas.'],
    ),
    privileged: t(
      ['Privileged access', 'Admin keys and wildcards, or the holders of one scope.'],
      ['Acceso privilegiado', 'Administradores y comodines, o quién tiene un permiso.'],
    ),
    revocations: t(
      ['Revocations', 'Who revoked each key and why, and its checks afterwards.'],
      ['Revocaciones', 'Quién revocó cada clave y por qué, y sus usos posteriores.'],
    ),
    'access-log': t(
      ['Reads of the history', 'Who read the history, and which part of it.'],
      ['Lecturas del historial', 'Quién leyó el historial, y qué parte.'],
    ),
    review: t(
      ['Signed review', 'The decisions of an access review, with proofs to verify offline.'],
      ['Revisión firmada', 'Sus decisiones, con pruebas verificables sin conexión.'],
    ),
    key: t(
      ['History of a key', 'Every event of one key. The server compares it with its proof.'],
      ['Historial de una clave', 'Todos sus eventos. El servidor los compara con su prueba.'],
    ),
    integrity: t(
      ['Integrity', 'The server’s own check of the ledger’s signatures.'],
      ['Integridad', 'La comprobación de las firmas que hace el propio servidor.'],
    ),
    statements: t(
      ['Final statements', 'The units of each customer and meter, to compare with invoices.'],
      ['Extractos definitivos', 'Las unidades por cliente y medidor, para cotejar las facturas.'],
    ),
    unknown: t(
      ['Unknown periods', 'When the ledger may lack something, and why.'],
      ['Periodos desconocidos', 'Cuándo puede faltar algo en el registro, y por qué.'],
    ),
  },
  reportFields: {
    name: t('Key', 'Clave'),
    owner: t('Owner', 'Propietario'),
    workspace: t('Workspace', 'Espacio'),
    environment: t('Environment', 'Entorno'),
    status: t('Status', 'Estado'),
    scope: t('Scope', 'Permiso'),
    scopes: t('Scopes', 'Permisos'),
    createdAt: t('Created', 'Creada'),
    lastUsedAt: t('Last used', 'Último uso'),
    rotatedAt: t('Rotated', 'Rotada'),
    expiresAt: t('Expires', 'Caduca'),
    latestExpiry: t('Latest allowed expiry', 'Caducidad máxima'),
    idleDays: t('Days unused', 'Días sin uso'),
    secretDays: t('Age in days', 'Antigüedad en días'),
    from: t('From', 'Desde'),
    to: t('Until', 'Hasta'),
    since: t('Since', 'Desde'),
    time: t('Time', 'Fecha'),
    actor: t('By', 'Por'),
    reason: t('Reason', 'Motivo'),
    refusedAfter: t('Denied afterwards', 'Denegadas después'),
    acceptedAfter: t('Allowed afterwards', 'Permitidas después'),
    route: t('Route', 'Ruta'),
    filter: t('Filter', 'Filtro'),
    count: t('Reads', 'Lecturas'),
    decision: t('Decision', 'Decisión'),
    decidedBy: t('Decided by', 'Decidida por'),
    decidedAt: t('Decided', 'Fecha'),
    type: t('Event', 'Evento'),
    proved: t('Proved', 'Probado'),
    check: t('Check', 'Comprobación'),
    result: t('Result', 'Resultado'),
    detail: t('Detail', 'Detalle'),
    customer: t('Customer', 'Cliente'),
    until: t('Until', 'Hasta'),
    meter: t('Meter', 'Medidor'),
    total: t('Units, with adjustments', 'Unidades, con ajustes'),
    totalFromCredits: t('From credits', 'De créditos'),
    cause: t('Cause', 'Causa'),
    missing: t('May be missing', 'Pueden faltar'),
  },
  // By the server's words for causes, for what is missing, and for the ends of an open period.
  unknownTerms: {
    restore: t('Restore from a backup', 'Restauración de una copia'),
    recovery: t('Recovery', 'Recuperación'),
    not_visible: t('Not visible from one workspace', 'No visible desde un espacio de trabajo'),
    crash: t('Server crash', 'Caída del servidor'),
    edge_gap: t('Gap at an edge', 'Laguna en un nodo ligero'),
    edge_silent: t('Silent edge', 'Nodo ligero sin respuesta'),
    retention: t('Retention', 'Retención'),
    not_recorded: t('Not recorded', 'Sin registrar'),
    changes: t('changes', 'cambios'),
    checks: t('checks', 'consultas'),
    requests: t('requests', 'solicitudes'),
    reads: t('reads', 'lecturas'),
    'the start': t('the start', 'el inicio'),
    now: t('now', 'ahora'),
  },
  unknownTitle: t('This report may be incomplete.', 'Este informe puede estar incompleto.'),
  unknownEvent: (seq: string) => t(`event ${seq}`, `evento ${seq}`),
  unknownMerged: (n: string) => t(`${n} periods`, `${n} periodos`),
  unknownMissing: (what: string) => t(`${what} may be missing`, `pueden faltar ${what}`),
  unknownMinimums: (what: string) =>
    t(`counts of ${what} are minimums`, `las cifras de ${what} son mínimos`),
  unknownSpan: (from: string, until: string) =>
    t(`from ${from} until ${until}`, `desde ${from} hasta ${until}`),
  reportVerdicts: {
    good: t('Passed', 'Correcto'),
    bad: t('Failed', 'Incorrecto'),
    'not checked': t('Not checked', 'Sin comprobar'),
    true: t('Yes', 'Sí'),
    false: t('No', 'No'),
    keep: t('Kept', 'Conservada'),
    revoke: t('Revoked', 'Revocada'),
    already_revoked: t('Already revoked', 'Ya revocada'),
  },
  reportStates: {
    reading: (n: number) =>
      t(
        n ? `${number(n)} so far…` : 'Preparing the report…',
        n ? `${number(n)} hasta ahora…` : 'Preparando el informe…',
      ),
    whole: (n: number) =>
      t(
        n ? count(n, 'row', 'rows') : 'Nothing to report',
        n ? count(n, 'fila', 'filas') : 'Sin resultados',
      ),
    long: (n: number) =>
      t(
        `The first ${number(n)} rows. The download has all of them.`,
        `Las primeras ${number(n)} filas. La descarga las incluye todas.`,
      ),
  },
  reportAsOf: (event: string, time: string) =>
    t(`As of ${time} (event ${event})`, `A ${time} (evento ${event})`),
  reportUnknown: t('Unknown', 'Se desconoce'),
  reportLacksGaps: t(
    'Events may be missing: you can’t see gaps from one workspace.',
    'Pueden faltar eventos: las lagunas no se ven desde un espacio de trabajo.',
  ),
  reportUnknownPast: (value: number) =>
    t(
      `Not judged: ${count(value, 'imported key', 'imported keys')} whose past is unknown.`,
      `Sin evaluar: ${count(value, 'clave importada', 'claves importadas')} de pasado desconocido.`,
    ),
  reportMayRepeat: t(
    'A revocation after a restore may repeat a lost one. ' +
      'Its counts then omit the checks in between.',
    'Una revocación tras una restauración puede repetir una perdida. ' +
      'Sus cifras omiten entonces las comprobaciones intermedias.',
  ),
  reportLacksReads: t(
    'Retention has removed some reads of this period.',
    'La retención ha eliminado algunas lecturas de este periodo.',
  ),
  reportLacksChecks: t(
    'This key has too many checks to show here. The command line reports them.',
    'Esta clave tiene demasiadas consultas para mostrarlas aquí. Use la línea de comandos.',
  ),
  reportFormats: {
    csv: t('Download CSV', 'Descargar CSV'),
    excel: t('For Excel', 'Para Excel'),
    json: t('JSON', 'JSON'),
    ndjson: t('Download with proofs', 'Descargar con pruebas'),
  },
  reportDownloadAll: t('Download all', 'Descargar todos'),
  reportSaving: (size: string) => t(`${size} MB so far…`, `${size} MB hasta ahora…`),
  reportCut: t(
    'The report was interrupted, so it is neither shown nor saved. Try again.',
    'El informe se interrumpió, así que no se muestra ni se guarda. Inténtelo de nuevo.',
  ),
  reportTooLarge: t(
    'The reports are too large for one archive. Download them one by one.',
    'Los informes no caben en un solo archivo. Descárguelos uno a uno.',
  ),
  reportCovers: t('Workspaces covered', 'Espacios incluidos'),
  reportEverywhere: t('All workspaces', 'Todos los espacios'),
  reportAdminKeys: t('Admin keys', 'Claves de administración'),
  reportAge: t('Minimum age', 'Antigüedad mínima'),
  reportForDays: (n: number) =>
    t(`For at least ${count(n, 'day', 'days')}`, `Desde hace ${count(n, 'día', 'días')} o más`),
  reportDetails: t('Details', 'Detalles'),
  reportNoReview: t(
    'No access review has been signed yet.',
    'Aún no se ha firmado ninguna revisión de accesos.',
  ),
  reportVerify: t(
    'Anybody can verify the download with this command. Compare its key with one that you trust.',
    'Cualquiera puede verificar la descarga con este comando. Compare su clave con una fiable.',
  ),
  reportKeyId: t('ID of the key (key_…)', 'ID de la clave (key_…)'),
  reportPickKey: t(
    'Or choose a key in the inventory, under Details',
    'O elija una clave del inventario, en Detalles',
  ),
  reportOverPeriod: t(
    'See and download this for a range of days',
    'Ver y descargar esto para un intervalo de días',
  ),
  reportOngoing: t('Ongoing', 'En curso'),

  // # Data
  dataTabs: {
    erasure: t('Erasure', 'Borrado'),
    retention: t('Retention', 'Conservación'),
    import: t('Import', 'Importación'),
  },
  erasePerson: t('Erase a person', 'Borrar los datos de una persona'),
  eraseAbout: t(
    'Removes their personal data from all workspaces. You see a preview first.',
    'Elimina sus datos personales de todos los espacios. Antes verá una vista previa.',
  ),
  eraseOwnerHelp: t(
    'Spelled exactly as on their keys, such as ada@example.com.',
    'Escrito exactamente como en sus claves, por ejemplo ada@example.com.',
  ),
  eraseMentions: t('Other names', 'Otros nombres'),
  eraseMentionsHelp: t(
    'Texts that mention these are erased too. Separate them with semicolons.',
    'También se borran los textos que los mencionan. Sepárelos con punto y coma.',
  ),
  erasePreview: t('Preview the erasure…', 'Vista previa del borrado…'),
  erasuresNone: t('Nobody has been erased yet.', 'Aún no hay borrados.'),
  eraseTitle: (name: string) => t(`Erase ${name}?`, `¿Borrar los datos de ${name}?`),
  eraseSearching: t('Searching the ledger…', 'Buscando en el registro…'),
  eraseNothing: t(
    'Nothing was found to erase. Check the spelling, including capital letters.',
    'No se encontró nada que borrar. Revise la grafía, incluidas las mayúsculas.',
  ),
  eraseEffect: t(
    'These records lose their names, owners, metadata, reasons and addresses. Proofs stay valid. ' +
      'This can’t be undone.',
    'Estos registros pierden sus nombres, propietarios, metadatos, motivos y direcciones. ' +
      'Las pruebas siguen siendo válidas. No se puede deshacer.',
  ),
  eraseWorking: (n: number) =>
    t(
      `${count(n, 'key', 'keys')} can still work`,
      `${count(n, 'clave aún puede', 'claves aún pueden')} funcionar`,
    ),
  eraseRevoke: t('Revoke', 'Revocar'),
  eraseKeep: t('Keep without an owner', 'Conservar sin propietario'),
  eraseConfirm: t('Erase permanently', 'Borrar definitivamente'),
  eraseDoneTitle: t('Erasure', 'Borrado'),
  eraseRevoked: (n: number) =>
    t(
      `${count(n, 'key was', 'keys were')} revoked.`,
      `${count(n, 'clave revocada', 'claves revocadas')}.`,
    ),
  eraseProgress: (done: number, all: number) =>
    t(`Nodes finished: ${done} of ${all}`, `Nodos que han terminado: ${done} de ${all}`),
  eraseFinished: t('Deleted on every node', 'Eliminado en todos los nodos'),
  eraseDisksLeft: (n: number) =>
    t(
      `${count(n, 'disk', 'disks')} may still hold data`,
      `Pueden quedar datos en ${count(n, 'disco', 'discos')}`,
    ),
  eraseGoesOn: t(
    'You can close this. If a node is down, start it or remove it from the cluster.',
    'Puede cerrar esto. Si un nodo está caído, inícielo o quítelo del clúster.',
  ),
  eraseNodes: t('Nodes', 'Nodos'),
  eraseNode: (id: string) => t(`Node ${id}`, `Nodo ${id}`),
  eraseNodeDone: t('Deleted', 'Eliminado'),
  eraseNodeWaiting: t('Not yet deleted', 'Pendiente'),
  eraseCopy: t('Delete its --feed-copy', 'Borre su --feed-copy'),
  eraseNodeGone: t('Out of reach: wipe its disk', 'Inaccesible: borre su disco'),
  eraseLeft: (n: number) =>
    t(
      `${count(n, 'value stays', 'values stay')}, and may name the person`,
      `${count(n, 'valor permanece y puede', 'valores permanecen y pueden')} nombrar a la persona`,
    ),
  eraseLeftBecause: {
    in_use: t(
      'Metadata of other keys, or a webhook’s URL, is in use. Change it, and erase again.',
      'Hay metadatos de otras claves o URL de webhooks en uso. Cámbielos y borre de nuevo.',
    ),
    other_owner: t(
      'Another owner has a similar name. If it is the same person, erase it too.',
      'Otro propietario tiene un nombre parecido. Si es la misma persona, bórrelo.',
    ),
    shared_account: t(
      'An account is shared with others. You can erase it on its own page.',
      'Una cuenta se comparte con otros. Puede borrarla desde su página.',
    ),
    permanent: t(
      'A key’s resource is part of a signed event, and can’t be erased.',
      'El recurso de una clave forma parte de un evento firmado y no se puede borrar.',
    ),
    uncertain: t(
      'A mention may mean somebody else. To erase it, add it under Other names.',
      'Una mención puede ser de otra persona. Para borrarla, añádala en Otros nombres.',
    ),
  },
  eraseKeepsBlock: t(
    'This person stays blocked by a keyed hash. To let them back in, invite them again.',
    'Esta persona sigue bloqueada mediante un hash con clave. Para readmitirla, invítela de nuevo.',
  ),
  eraseUnblocks: t(
    'Erasing lifts this person’s block. Remove them at the identity provider.',
    'El borrado desbloquea a esta persona. Elimínela en el proveedor de identidad.',
  ),
  eraseSimilar: (owners: string) => t(`For example: ${owners}`, `Por ejemplo: ${owners}`),
  eraseSaveLeft: (n: number, all: number) =>
    t(
      n < all ? `Save the first ${number(n)}` : 'Save the list',
      n < all ? `Guardar los primeros ${number(n)}` : 'Guardar la lista',
    ),
  eraseNever: t('Show what an erasure never removes', 'Ver lo que un borrado nunca elimina'),
  retentionKinds: {
    details: {
      name: t('Details of checks', 'Detalles de las consultas'),
      label: t(
        'Days to keep the details of checks',
        'Días que se conservan los detalles de las consultas',
      ),
      help: t(
        'The time, scope, result and address of each check. Leave it empty to keep them.',
        'Hora, permiso, resultado y dirección de cada una. Déjelo vacío para conservarlos.',
      ),
    },
    reads: {
      name: t('Records of reads', 'Registros de lecturas'),
      label: t(
        'Days to keep the records of reads',
        'Días que se conservan los registros de lecturas',
      ),
      help: t(
        'Who read the history, and the notices of webhooks.',
        'Quién leyó el historial, y los avisos de los webhooks.',
      ),
    },
  },
  retentionNoEnd: t('Forever', 'Siempre'),
  retentionArchive: t(
    'Remove only what an archive has confirmed, or exports will be incomplete',
    'Eliminar solo lo que un archivo haya confirmado, o las exportaciones quedarán incompletas',
  ),
  retentionEffect: t('What this rule would remove today', 'Lo que esta regla eliminaría hoy'),
  retentionNothing: t('Nothing', 'Nada'),
  retentionNothingYet: t('Nothing yet', 'Nada todavía'),
  retentionEvents: (n: number, day: string) =>
    t(
      `${count(n, 'event', 'events')} from before ${day} (UTC)`,
      `${count(n, 'evento anterior', 'eventos anteriores')} al ${day} (UTC)`,
    ),
  retentionAllBefore: (day: string) =>
    t(`The events from before ${day} (UTC)`, `Los eventos anteriores al ${day} (UTC)`),
  retentionStays: t(
    'The rule applies to all workspaces. Changes, daily totals and proofs are always kept. ' +
      'Removal is permanent, and starts an hour after saving at the earliest.',
    'La regla se aplica a todos los espacios. Los cambios, los totales diarios y las pruebas se ' +
      'conservan siempre. La eliminación es definitiva y empieza como pronto ' +
      'una hora tras guardar.',
  ),
  retentionSave: t('Save the rule', 'Guardar la regla'),
  retentionSaved: t(
    'The rule is saved. Nothing is removed for an hour.',
    'Regla guardada. No se elimina nada durante una hora.',
  ),
  importTitle: (workspace: string) =>
    t(`Import keys into ${workspace}`, `Importar claves a ${workspace}`),
  importAbout: t(
    'Choose a CSV, TSV or JSON export of your old system; your customers keep their tokens. ' +
      'Tables of Unkey, better-auth, LiteLLM, Kong, Sanctum and Django are recognized. ' +
      'The server reads the file and stores no token.',
    'Elija una exportación CSV, TSV o JSON de su sistema anterior; sus clientes conservan sus ' +
      'tokens. Se reconocen las tablas de Unkey, better-auth, LiteLLM, Kong, Sanctum y Django. ' +
      'El servidor lee el archivo y no guarda ningún token.',
  ),
  importNeedsWorkspace: t(
    'Keys are imported into a workspace. Create one first.',
    'Las claves se importan a un espacio. Cree uno primero.',
  ),
  importFile: t('File', 'Archivo'),
  importLine: t('Line', 'Línea'),
  importWorkbook: t(
    'This is a workbook. Save its sheet as CSV first.',
    'Es un libro de cálculo. Guarde antes su hoja como CSV.',
  ),
  importTooLarge: t(
    'The file has more than 6 MB. Split it, or use “keyledger keys import”.',
    'El archivo supera los 6 MB. Divídalo o use «keyledger keys import».',
  ),
  importUnreadable: t(
    'The browser can’t read this file.',
    'El navegador no puede leer este archivo.',
  ),
  importReading: t('Reading the file…', 'Leyendo el archivo…'),
  importEmpty: t('The file has no keys to import.', 'El archivo no tiene claves que importar.'),
  importAmbiguous: t(
    'Tokens and hashes look alike. Choose one under “The file holds”.',
    'Los tokens y los hashes se parecen. Elija en «El archivo contiene».',
  ),
  importNoKeyColumn: t(
    'No column with hashes or tokens was recognized. Enter its name below.',
    'No se reconoció la columna de hashes o tokens. Escriba su nombre abajo.',
  ),
  importDecide: (columns: string) =>
    t(
      `Decide about ${columns}: ignoring a column lifts any expiry or restriction in it.`,
      `Decida sobre ${columns}: ignorar una columna quita la caducidad o restricción que tenga.`,
    ),
  importReady: (n: number, workspace: string) =>
    t(
      `${count(n, 'key is', 'keys are')} ready for ${workspace}.`,
      `${count(n, 'clave lista', 'claves listas')} para ${workspace}.`,
    ),
  importLeftOut: (n: number) =>
    t(
      `${count(n, 'ended key is', 'ended keys are')} left out.`,
      `${count(n, 'clave anulada se omite', 'claves anuladas se omiten')}.`,
    ),
  importStart: (n: number) =>
    t(`Import ${count(n, 'key', 'keys')}`, `Importar ${count(n, 'clave', 'claves')}`),
  importDone: (n: number) =>
    t(
      `${count(n, 'key was', 'keys were')} imported`,
      count(n, 'clave importada', 'claves importadas'),
    ),
  importExisted: (n: number) =>
    t(
      `${count(n, 'key', 'keys')} already existed.`,
      `${count(n, 'clave ya existía', 'claves ya existían')}.`,
    ),
  importShowKeys: t('Show the keys', 'Ver las claves'),
  importColumns: t('Columns', 'Columnas'),
  importColumn: t('Column', 'Columna'),
  importBecomes: t('Becomes', 'Se importa como'),
  importColumnBecomes: (name: string) => t(`Field for ${name}`, `Campo para ${name}`),
  importColumnStates: {
    active: t('Used', 'Se usa'),
    expired: t('Ignored', 'Se ignora'),
    expiring: t('Needs a choice', 'Por decidir'),
  },
  importDetect: t('Detect automatically', 'Detectar automáticamente'),
  importChoose: t('Choose…', 'Elegir…'),
  importAsMetadata: t('Keep in the metadata', 'Guardar en los metadatos'),
  importFields: {
    ignore: t('Ignore', 'Ignorar'),
    digest: t('Hash of the token', 'Hash del token'),
    token: t('Token in the clear', 'Token en claro'),
    prefix: t('Start of the token', 'Inicio del token'),
    name: t('Name', 'Nombre'),
    owner: t('Owner', 'Propietario'),
    environment: t('Environment', 'Entorno'),
    account: t('Account ID', 'ID de la cuenta'),
    plan: t('Plan', 'Plan'),
    'customer.plan': t('Customer’s plan', 'Plan del cliente'),
    'customer.billingAnchor': t('Billing day', 'Día de facturación'),
    'customer.name': t('Customer’s name', 'Nombre del cliente'),
    'customer.rateLimit': t('Customer’s rate limit', 'Límite de frecuencia del cliente'),
    'customer.quota': t('Customer’s quota', 'Cuota del cliente'),
    'customer.remaining': t('Customer’s remaining units', 'Unidades restantes del cliente'),
    scopes: t('Scopes', 'Permisos'),
    resource: t('Resource', 'Recurso'),
    allowedIps: t('Allowed addresses', 'Direcciones permitidas'),
    allowedOrigins: t('Allowed origins', 'Orígenes permitidos'),
    metadata: t('Metadata as JSON', 'Metadatos en JSON'),
    expiresAt: t('Expiry', 'Caducidad'),
    notBefore: t('Start of validity', 'Inicio de la validez'),
    createdAt: t('Time of creation', 'Fecha de creación'),
    lastUsedAt: t('Last use', 'Último uso'),
    hint: t('Masked token', 'Token enmascarado'),
    revoked: t('Whether it is revoked', 'Si está revocada'),
    enabled: t('Whether it is enabled', 'Si está activa'),
    status: t('Status', 'Estado'),
    rateLimit: t('Rate limit, like 300/1m', 'Límite, como 300/1m'),
    'rateLimit/1s': t('Checks per second', 'Consultas por segundo'),
    'rateLimit/1m': t('Checks per minute', 'Consultas por minuto'),
    'rateLimit/1h': t('Checks per hour', 'Consultas por hora'),
    'rateLimit.window': t('Window of the rate limit', 'Periodo del límite'),
    quota: t('Quota, like 1000/month', 'Cuota, como 1000/month'),
    'quota/day': t('Quota per day', 'Cuota diaria'),
    'quota/month': t('Quota per month', 'Cuota mensual'),
    'quota.window': t('Window of the quota', 'Periodo de la cuota'),
    remaining: t('Quota left', 'Cuota restante'),
    used: t('Quota used', 'Cuota usada'),
  },
  importSample: t('The first keys', 'Las primeras claves'),
  importOptions: t('Options', 'Opciones'),
  importMore: t('More options', 'Más opciones'),
  importValues: t('The file holds', 'El archivo contiene'),
  importTokens: t('Tokens in the clear', 'Tokens en claro'),
  importKeyColumn: t(
    'Name of the column with the hashes or tokens',
    'Nombre de la columna de hashes o tokens',
  ),
  importDefault: t(
    'For keys that have none in the file.',
    'Para las claves que no lo indican en el archivo.',
  ),
  fileEncoding: t('Encoding', 'Codificación'),
  importUnits: t('Units for each dollar of a budget', 'Unidades por dólar de presupuesto'),
  importSwitches: {
    all: t('Allow keys without scopes', 'Permitir claves sin permisos'),
    customers: t('Make each owner a customer', 'Convertir a cada propietario en cliente'),
    skipExisting: t('Skip keys that already exist', 'Omitir las claves que ya existen'),
    hashSkipsPrefix: t(
      'The hash leaves out the start of the token',
      'El hash no incluye el inicio del token',
    ),
  },
  importFullAccess: t(
    'In this workspace, a key without scopes has full access.',
    'En este espacio, una clave sin permisos tiene acceso total.',
  ),

  // # Connect
  connectIntro: (name: string) =>
    t(
      `Check the keys of ${name} in your gateway or application.`,
      `Compruebe las claves de ${name} en su gateway o aplicación.`,
    ),
  connectOffer: t('Stored. Connect my API', 'Guardado. Conectar mi API'),
  connectGateways: t('Gateway', 'Gateway'),
  connectLibraries: t('Library', 'Biblioteca'),
  connectDone: t('done', 'hecho'),
  connectStepKey: t('Create an API key', 'Crear una clave de API'),
  connectStepGatewayKey: t('Give the gateway its own key', 'Dar al gateway su propia clave'),
  connectStepAppKey: t('Give the application its own key', 'Dar a la aplicación su propia clave'),
  connectStepSetUp: (name: string) => t(`Set up ${name}`, `Configurar ${name}`),
  connectStepRequest: t('Send a request', 'Enviar una solicitud'),
  connectNewest: t('The newest key is {key}.', 'La clave más reciente es {key}.'),
  connectNoKey: t(
    'This workspace has no active key.',
    'Este espacio no tiene ninguna clave activa.',
  ),
  connectOwnHelp: t(
    'A caller in trusted_networks (by default, keyledger’s own machine) needs no key.',
    'No hace falta una clave desde trusted_networks (por defecto, la máquina de keyledger).',
  ),
  connectOwnChecks: t(
    'A key created here can only check the keys of this workspace.',
    'Una clave creada aquí solo puede comprobar las claves de este espacio.',
  ),
  connectOwnAlsoBills: t(
    '{key} can check keys, charge and refund units, and revoke leaked tokens.',
    '{key} puede comprobar claves, cobrar y reembolsar unidades, y revocar tokens filtrados.',
  ),
  connectOwnExists: t(
    '{key} can check keys, and nothing else.',
    '{key} puede comprobar claves, y nada más.',
  ),
  connectCreateOwn: t('Create its key', 'Crear su clave'),
  connectCreateAnother: t('Create another', 'Crear otra'),
  connectAskAdmin: (scope: string) =>
    t(
      `An admin of all workspaces with keys:write and ${scope} can create it.`,
      `Puede crearla un administrador de todos los espacios con keys:write y ${scope}.`,
    ),
  connectFields: {
    listen: t('The gateway listens on', 'El gateway escucha en'),
    app: t('Your application listens on', 'Su aplicación escucha en'),
    server: t('keyledger listens on', 'keyledger escucha en'),
    url: t('keyledger’s URL', 'URL de keyledger'),
    token: t('The key from step 2', 'La clave del paso 2'),
  },
  connectWrong: {
    listen: t(
      'Enter an IP address and a port, such as 0.0.0.0:8081.',
      'Escriba una dirección IP y un puerto, como 0.0.0.0:8081.',
    ),
    app: t(
      'Enter a host and a port, such as 127.0.0.1:9000.',
      'Escriba un host y un puerto, como 127.0.0.1:9000.',
    ),
    server: t(
      'Enter a host and a port, such as 127.0.0.1:8470.',
      'Escriba un host y un puerto, como 127.0.0.1:8470.',
    ),
    url: t(
      'Enter a URL such as https://keys.example.com.',
      'Escriba una URL como https://keys.example.com.',
    ),
    token: t(
      'A key has only letters, digits and underscores.',
      'Una clave solo tiene letras, dígitos y guiones bajos.',
    ),
  },
  connectPlainHttp: t(
    'The gateway uses plain HTTP, so choose a private address.',
    'El gateway usa HTTP sin cifrar: elija una dirección privada.',
  ),
  connectRoutes: t('Routes', 'Rutas'),
  connectEditRoutes: (n: number) =>
    t(`Edit the routes (${number(n)})`, `Editar las rutas (${number(n)})`),
  connectRoutesHelp: t(
    'The paths are guessed from your scopes. Each line has methods, a path prefix, and a scope ' +
      '(“-” admits any valid key). All other paths stay closed.',
    'Las rutas se deducen de sus permisos. Cada línea tiene métodos, un prefijo de ruta y un ' +
      'permiso («-» admite cualquier clave válida). Las demás rutas quedan cerradas.',
  ),
  connectBadRoute: (line: number) =>
    t(
      `Write line ${line} like “GET,POST /v1/orders orders:read”, without OPTIONS or wildcards, ` +
        'and with a path of at most 64 characters.',
      `Escriba la línea ${line} como «GET,POST /v1/orders orders:read», ` +
        'sin OPTIONS ni comodines, ' +
        'y con una ruta de hasta 64 caracteres.',
    ),
  connectOverlap: (line: number) =>
    t(
      `Line ${line} overlaps an earlier route, so a client could choose the weaker scope.`,
      `La línea ${line} se solapa con otra ruta: un cliente podría elegir el permiso más débil.`,
    ),
  connectScope: t('Required scope', 'Permiso necesario'),
  connectEnvironment: t('Admit the keys of', 'Admitir las claves de'),
  connectAnyEnvironment: t(
    'Any environment, test keys too',
    'Cualquier entorno, también de pruebas',
  ),
  connectOtherEnvironment: (name: string) =>
    t(
      `The key from step 1 will be denied. Use a key of ${name}.`,
      `La clave del paso 1 se denegará. Use una clave de ${name}.`,
    ),
  connectAnyKey: t('None: any valid key', 'Ninguno: cualquier clave válida'),
  connectFile: t('File', 'Archivo'),
  connectDownload: (n: number) =>
    t(`Download ${count(n, 'file', 'files')}`, `Descargar ${count(n, 'archivo', 'archivos')}`),
  connectHasKey: t(
    'The key from step 2 is filled in. Keep it secret.',
    'Ya incluye la clave del paso 2. Manténgala en secreto.',
  ),
  connectLacksKey: t(
    'Without the key from step 2, this works only from a trusted address.',
    'Sin la clave del paso 2, solo funciona desde una dirección de confianza.',
  ),
  connectStart: t('Run this in the same folder', 'Ejecute esto en la misma carpeta'),
  connectRepo: t(
    '$REPO is the full path of your checkout of keyledger.',
    '$REPO es la ruta completa de su copia del repositorio de keyledger.',
  ),
  connectUntested: t(
    'This recipe has not been run with APISIX, so test it first. It needs standalone mode, and ' +
      'the port is set in APISIX’s own config.yaml.',
    'Esta receta no se ha ejecutado con APISIX: pruébela antes. Necesita el modo standalone, y ' +
      'el puerto se define en el config.yaml de APISIX.',
  ),
  connectKubernetes: t(
    'This recipe is tested with Envoy, but not on Kubernetes. It expects the Services “keys” and ' +
      '“app”, and a client certificate: see tools/gateways/kubernetes.md.',
    'Esta receta está probada con Envoy, pero no en Kubernetes. Espera los Services «keys» y ' +
      '«app», y un certificado de cliente: consulte tools/gateways/kubernetes.md.',
  ),
  connectRequest: t('With the key from step 1 in $API_KEY', 'Con la clave del paso 1 en $API_KEY'),
  connectWaiting: t('Waiting for an allowed request…', 'Esperando una solicitud permitida…'),
  connectUsed: t('{key} was used: {when}.', '{key} se usó: {when}.'),
  connectTry: t('Try a token', 'Probar un token'),
  connectTryHelp: t(
    'This uses no quota, and only the token’s digest leaves the browser.',
    'No gasta cuota, y solo la huella del token sale del navegador.',
  ),
  connectToken: t('Token', 'Token'),
  connectOnlyStatus: t(
    'To see whether a check would pass, you need events:read.',
    'Para ver si una comprobación pasaría, hace falta events:read.',
  ),
  revealFrom: (addresses: string) =>
    t(
      `Run it from an allowed address: ${addresses}`,
      `Ejecútelo desde una dirección permitida: ${addresses}`,
    ),

  // # Overview
  overviewPeriod: t('The last 7 days, in UTC', 'Los últimos 7 días, en UTC'),
  overviewConnect: t('Connect your API', 'Conectar la API'),
  overviewChecks: t('Checks', 'Consultas'),
  overviewActiveKeys: t('Active keys', 'Claves activas'),
  overviewOfKeys: (all: number) => t(`of ${number(all)} in all`, `de ${number(all)} en total`),
  overviewBeingRefused: (value: number) =>
    t(`${number(value)} with denied keys`, `${number(value)} con claves denegadas`),
  overviewChange: (change: string) =>
    t(`${change} on the week before`, `${change} frente a la semana anterior`),
  overviewBefore: (value: number) =>
    t(`${number(value)} in the week before`, `${number(value)} en la semana anterior`),
  overviewByDay: t('Checks by day', 'Consultas por día'),
  overviewWeekBefore: t('Week before', 'Semana anterior'),
  overviewToday: t('Today', 'Hoy'),
  overviewDay: (day: string, checks: number, refused: number, before: number) =>
    t(
      `${day}: ${count(checks, 'check', 'checks')}, ${number(refused)} denied; ` +
        `${number(before)} a week before`,
      `${day}: ${count(checks, 'consulta', 'consultas')}, ` +
        `${count(refused, 'denegada', 'denegadas')}; ${number(before)} una semana antes`,
    ),
  overviewUnfinished: t(
    'Today isn’t over, so the percentages leave it out.',
    'El día de hoy no ha terminado, así que los porcentajes no lo incluyen.',
  ),
  overviewTop: {
    account: t('Top customers', 'Clientes con más uso'),
    owner: t('Top owners', 'Propietarios con más uso'),
    key: t('Top keys', 'Claves con más uso'),
  },
  overviewMostRefused: t('Most denied', 'Con más denegaciones'),
  overviewRanking: t('Full ranking', 'Clasificación'),
  overviewRefusals: t('All denials', 'Ver todas'),
  overviewNoneAllowed: t(
    'No check was allowed in these days.',
    'No se aceptó ninguna consulta en estos días.',
  ),
  overviewNoneRefused: t(
    'No check was denied in these days.',
    'No se denegó ninguna consulta en estos días.',
  ),
  overviewShare: (share: string) => t(`${share} of its checks`, `${share} de su uso`),
  overviewQuiet: t('No checks in the last two weeks', 'Sin consultas en las últimas dos semanas'),
  overviewQuietHelp: t(
    'Once your gateway or application checks keys, you see who uses them here.',
    'Cuando su gateway o su aplicación compruebe claves, verá quién las usa.',
  ),
  attentionTitle: t('Needs attention', 'Requiere atención'),
  attentionNone: t('Nothing needs attention.', 'Nada requiere atención.'),
  attentionUnknown: t(
    'Denials are missing here until the server has built its usage index.',
    'Aquí faltan las denegaciones hasta que el servidor termine su índice de uso.',
  ),
  attentionItems: {
    customersOver: t(
      ['customer has no quota left', 'customers have no quota left'],
      ['cliente ha agotado su cuota', 'clientes han agotado su cuota'],
    ),
    keysOver: t(
      ['key has no quota left', 'keys have no quota left'],
      ['clave ha agotado su cuota', 'claves han agotado su cuota'],
    ),
    revokedTried: t(
      ['revoked key is still being tried', 'revoked keys are still being tried'],
      ['clave revocada aún se intenta usar', 'claves revocadas aún se intentan usar'],
    ),
    webhooks: t(
      ['webhook is failing', 'webhooks are failing'],
      ['webhook está fallando', 'webhooks están fallando'],
    ),
    customersNear: t(
      ['customer is in overage or at 80% of quota', 'customers are in overage or at 80% of quota'],
      ['cliente con exceso o al 80 % de su cuota', 'clientes con exceso o al 80 % de su cuota'],
    ),
    keysNear: t(
      ['key is at 80% of quota or more', 'keys are at 80% of quota or more'],
      ['clave al 80 % de su cuota o más', 'claves al 80 % de su cuota o más'],
    ),
    expiring: t(
      ['key in use expires within 7 days', 'keys in use expire within 7 days'],
      ['clave en uso caduca en 7 días o menos', 'claves en uso caducan en 7 días o menos'],
    ),
    oldSecret: t(
      ['key is still used with an old token', 'keys are still used with an old token'],
      ['clave aún usa un token anterior', 'claves aún usan un token anterior'],
    ),
    unused: t(
      ['key has been unused for 90 days', 'keys have been unused for 90 days'],
      ['clave lleva 90 días sin usarse', 'claves llevan 90 días sin usarse'],
    ),
  },
  attentionNoBackup: t('No backup is known', 'No consta ninguna copia de seguridad'),
  rankingTitle: t('Ranking', 'Clasificación'),
  rankingBy: t('Rank by', 'Clasificar por'),
  rankingSubjects: {
    account: t('Customer', 'Cliente'),
    owner: t('Owner', 'Propietario'),
    key: t('Key', 'Clave'),
  },
  rankingRest: {
    account: t('Keys without an account', 'Claves sin cuenta'),
    owner: t('Keys without an owner', 'Claves sin propietario'),
  },
  rankingEnvironment: t('Environment', 'Entorno'),
  rankingEnvironments: t('All environments', 'Todos los entornos'),
  rankingShare: t('Share', 'Proporción'),
  rankingCost: t('Units', 'Unidades'),
  rankingBefore: t('Period before', 'Periodo anterior'),
  rankingSums: (allowed: number, refused: number, cost: number) =>
    t(
      `In all: ${number(allowed)} allowed, ${number(refused)} denied, ` +
        `${count(cost, 'unit', 'units')}.`,
      `En total: ${count(allowed, 'aceptada', 'aceptadas')}, ` +
        `${count(refused, 'denegada', 'denegadas')}, ${count(cost, 'unidad', 'unidades')}.`,
    ),
  rankingShown: (shown: number, all: number) =>
    t(`${number(shown)} of ${number(all)}`, `${number(shown)} de ${number(all)}`),
  rankingEmpty: t('No checks in these days', 'Sin consultas en estos días'),
  answerCutOff: t(
    'The server’s answer was cut off.',
    'La respuesta del servidor llegó incompleta.',
  ),
};
