// The list of keys, a new key, and its secret.

import { number } from './formats';
import { count, say } from './say';

export const keysTitle = say('API keys', 'Claves de API');
export const keysWorkspace = say('Workspace', 'Espacio');
export const keysCreate = say('New API key', 'Nueva clave de API');
export const keysSearch = say('Search keys', 'Buscar claves');
export const keysPlaceholder = say(
  'Name, owner, ID or hint; or paste a key',
  'Nombre, propietario, ID o pista; o pegar una clave',
);
export const keysStatus = say('Status', 'Estado');
export const keysEnvironment = say('Environment', 'Entorno');
export const keysAnyEnvironment = say('Any environment', 'Cualquier entorno');
export const keysExpiring = say('Expiring within 7 days', 'Caducan en 7 días');
export const keysUnused = say('Unused for 90 days', 'Sin uso en 90 días');
export const keysStale = say('Not rotated for 6 months', 'Sin renovar en 6 meses');
export const keysClear = say('Clear filters', 'Quitar filtros');
export const keysOfOwner = say(
  (owner: string) => `Owner: ${owner}`,
  (owner: string) => `Propietario: ${owner}`,
);
export const keysRemove = say(', remove filter', ', quitar el filtro');
export const keysCaption = say(
  (workspace: string) => `API keys of ${workspace}`,
  (workspace: string) => `Claves de API de ${workspace}`,
);
export const keysName = say('Name', 'Nombre');
export const keysKey = say('Key', 'Clave');
export const keysOwner = say('Owner', 'Propietario');
export const keysScopes = say('Scopes', 'Permisos');
export const keysLastUsed = say('Last used', 'Último uso');
export const keysFullAccess = say('Full access', 'Acceso total');
export const keysNoScopes = say('None', 'Ninguno');
export const keysErased = say('Name erased', 'Nombre borrado');
export const keysSelect = say(
  (name: string) => `Select ${name}`,
  (name: string) => `Seleccionar ${name}`,
);
export const keysSelectAll = say('Select all keys shown', 'Seleccionar todas las claves mostradas');
export const keysSelected = say(
  (value: number) => `${count(value, 'key', 'keys')} selected`,
  (value: number) => count(value, 'clave seleccionada', 'claves seleccionadas'),
);
export const keysClearSelection = say('Clear', 'Quitar');
export const keysFound = say(
  (value: number, more: boolean) =>
    more ? `The first ${number(value)} keys` : count(value, 'key', 'keys'),
  (value: number, more: boolean) =>
    more ? `Las primeras ${number(value)} claves` : count(value, 'clave', 'claves'),
);
export const keysEmptyTitle = say('No keys yet', 'Aún no hay claves');
export const keysEmpty = say(
  (workspace: string) =>
    `A key lets a program use the ${workspace} API. Choose what it may do. It is shown only once.`,
  (workspace: string) =>
    `Con una clave, un programa usa la API de ${workspace}. El secreto se muestra una sola vez.`,
);
export const keysEmptyAuditor = say(
  'Nobody has created a key in this workspace.',
  'Nadie ha creado claves en este espacio.',
);
export const keysNoMatchTitle = say('No key matches', 'Ninguna clave coincide');
export const keysNoMatch = say(
  'Change the search or remove a filter.',
  'Se puede cambiar la búsqueda o quitar un filtro.',
);
export const keysNoWorkspace = say(
  'A workspace holds the keys of one product.',
  'Un espacio contiene las claves de un producto.',
);
export const keysTerminal = say('Or from a terminal', 'O desde un terminal');
export const keysTokenFound = say('This key belongs to {key}.', 'Esta clave pertenece a {key}.');
export const keysTokenReplaced = say(
  'This is a replaced secret of {key}. It is no longer accepted.',
  'Es un secreto ya sustituido de {key}. Ya no se acepta.',
);
export const keysTokenUnknown = say(
  'No key that you may see has this secret.',
  'Ninguna clave visible tiene este secreto.',
);
export const keysTokenPrivate = say(
  'The secret was not sent: the browser looked up its digest.',
  'El secreto no se envió: el navegador buscó solo su huella.',
);
export const keysAsOwner = say(
  'Search for an owner of this name',
  'Buscar un propietario con este nombre',
);
export const newKeyOwnerHelp = say(
  'Your own ID of the customer or team',
  'El ID propio del cliente o del equipo',
);
export const newKeyAccess = say('Access', 'Acceso');
export const newKeySome = say('Only these scopes', 'Solo estos permisos');
export const newKeyFullHelp = say(
  'The key may do everything, including what you add later.',
  'La clave permite todo, también lo que se añada más adelante.',
);
export const newKeyScopesHelp = say(
  'Separated by spaces or commas',
  'Separados por espacios o comas',
);
export const newKeyFind = say('Find a scope', 'Buscar un permiso');
export const newKeyChooseScope = say(
  'Choose at least one scope.',
  'Hay que elegir al menos un permiso.',
);
export const newKeyExpires = say('Expires', 'Caduca');
export const newKeyDays30 = say('30 days', '30 días');
export const newKeyYear = say('1 year', '1 año');
export const newKeyOnDate = say('Date…', 'Fecha…');
export const newKeyNever = say('Never', 'Nunca');
export const newKeyDate = say('Expiry date', 'Fecha de caducidad');
export const newKeyMore = say('Limits, addresses and resource', 'Límites, direcciones y recurso');
export const newKeyRate = say(
  (window: string) => `Requests per ${window}`,
  (window: string) => `Solicitudes por ${window}`,
);
export const newKeyRateDefault = say('Limit of the environment', 'Límite del entorno');
export const newKeyNoLimit = say('No limit', 'Sin límite');
export const newKeyAddresses = say('Allowed addresses', 'Direcciones permitidas');
export const newKeyAddressesHelp = say(
  'Separated by spaces or commas',
  'Separadas por espacios o comas',
);
export const newKeyResource = say('Only for one resource', 'Solo para un recurso');
export const newKeyResourceHelp = say('As kind/ID', 'Como tipo/ID');
export const newKeyResourceWrong = say(
  'Enter a kind and an ID with a slash between them, such as campaign/81.',
  'Escribir un tipo y un ID separados por una barra, como campaign/81.',
);
export const newKeyWill = say('This key will', 'Esta clave');
export const newKeyUse = say(
  (scopes: string) => `have the scopes ${scopes}`,
  (scopes: string) => `tiene los permisos ${scopes}`,
);
export const newKeyUseOne = say(
  (scope: string) => `have the scope ${scope}`,
  (scope: string) => `tiene el permiso ${scope}`,
);
export const newKeyEverything = say('have full access', 'tiene acceso total');
export const newKeyNothingYet = say('have no access yet', 'aún no tiene acceso');
export const newKeyWork = say(
  'work in {environment} until {date}',
  'funciona en {environment} hasta el {date}',
);
export const newKeyWorkForever = say(
  'work in {environment} until somebody revokes it',
  'funciona en {environment} hasta que alguien la revoque',
);
export const newKeyBelong = say('belong to {owner}', 'pertenece a {owner}');
export const newKeySubmit = say('Create key', 'Crear clave');
export const newKeyCurl = say('Copy as curl', 'Copiar como curl');
export const revealTitle = say('Store this key now', 'Guardar esta clave ahora');
export const revealHelp = say(
  'It is shown only this once. keyledger keeps just its digest.',
  'Se muestra solo esta vez. keyledger conserva únicamente su huella.',
);
export const revealLabel = say('The new key', 'La nueva clave');
export const revealCopy = say('Copy key', 'Copiar clave');
export const revealManual = say(
  'The browser did not allow copying. The key is selected: press Ctrl+C or ⌘C.',
  'El navegador no permitió copiar. La clave está seleccionada: pulsar Ctrl+C o ⌘C.',
);
export const revealTry = say('Try it', 'Probarla');
export const revealWaiting = say('Waiting for the first use…', 'A la espera del primer uso…');
export const revealUsed = say(
  'It works: the key was just used.',
  'Funciona: la clave se acaba de usar.',
);
export const revealDone = say('I have stored the key', 'La clave está guardada');
export const revealLeave = say(
  'Have you stored the key? It can’t be shown again.',
  '¿Está guardada la clave? No se puede volver a mostrar.',
);
export const revealLostTitle = say(
  'The key was created, but its secret was lost on the way',
  'La clave se creó, pero su secreto se perdió por el camino',
);
export const revealLost = say(
  'The connection broke before the answer arrived. Make a new secret to use the key.',
  'La conexión se cortó antes de la respuesta. Para usar la clave hace falta otro secreto.',
);
export const revealLostAction = say('Make a new secret', 'Crear otro secreto');
