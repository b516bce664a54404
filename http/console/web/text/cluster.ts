// The cluster.

import { count, say } from './say';

export const clusterSingle = say('This server runs alone.', 'Este servidor funciona solo.');
export const clusterSingleHelp = say(
  'If it stops, no key can be checked. With three nodes, the service survives the loss of one.',
  'Si se detiene, no se puede comprobar ninguna clave. Con tres nodos, puede faltar uno.',
);
export const clusterSingleCommand = say(
  'To add a node, start it with the address of this one:',
  'Para añadir un nodo, se inicia con la dirección de este:',
);
export const clusterWell = say(
  (voters: number) => `All ${voters} voting nodes are available.`,
  (voters: number) => `Los ${voters} nodos con voto están disponibles.`,
);
export const clusterSome = say(
  (live: number, voters: number) => `${live} of ${voters} voting nodes are available.`,
  (live: number, voters: number) => `${live} de ${voters} nodos con voto están disponibles.`,
);
export const clusterNoLeader = say(
  'The cluster has no leader: keys can’t be changed.',
  'El clúster no tiene líder: no se pueden cambiar claves.',
);
export const clusterSilent = say(
  (name: string) => `${name} does not respond`,
  (name: string) => `${name} no responde`,
);
export const clusterSilentFor = say(
  (time: string) => `No response for ${time}.`,
  (time: string) => `Sin respuesta desde hace ${time}.`,
);
export const clusterCanLose = say(
  (value: number) =>
    value === 0
      ? 'If one more voting node stops, no key can be checked or changed.'
      : `${count(value, 'more voting node', 'more voting nodes')} can stop without consequences.`,
  (value: number) =>
    value === 0
      ? 'Si se detiene otro nodo con voto, no se podrán comprobar ni cambiar claves.'
      : `Puede faltar ${count(value, 'nodo con voto más', 'nodos con voto más')}.`,
);
export const clusterStart = say(
  'Start it again. It catches up by itself.',
  'Reiniciarlo. Se pone al día por sí mismo.',
);
export const clusterLost = say(
  'Is the machine lost? Add a new node first, then remove this one.',
  '¿Se perdió la máquina? Primero se añade un nodo nuevo; después se elimina este.',
);
export const clusterRemove = say('Remove…', 'Eliminar…');
export const clusterRemoveTitle = say(
  (name: string) => `Remove ${name} for good?`,
  (name: string) => `¿Eliminar ${name} para siempre?`,
);
export const clusterRemoveHelp = say(
  'It can join again only as a new node. Checks that it has not reported yet are lost.',
  'Solo puede volver como nodo nuevo. Se pierden las consultas que aún no comunicó.',
);
export const clusterRemoveType = say('Type {name} to confirm', 'Para confirmar, escribir {name}');
export const clusterRemoveSubmit = say('Remove node', 'Eliminar nodo');
export const clusterRemoved = say(
  (name: string) => `${name} was removed.`,
  (name: string) => `Nodo eliminado: ${name}.`,
);
export const clusterTransfer = say('Hand over leadership…', 'Ceder el liderazgo…');
export const clusterTransferTitle = say('Hand over leadership', 'Ceder el liderazgo');
export const clusterTransferHelp = say(
  'Changes wait for a moment. Checks go on.',
  'Los cambios esperan un momento. Las comprobaciones continúan.',
);
export const clusterTransferTo = say('New leader', 'Nuevo líder');
export const clusterTransferAny = say(
  'The node that is most up to date',
  'El nodo más actualizado',
);
export const clusterTransferSubmit = say('Hand over', 'Ceder');
export const clusterTransferred = say(
  'Leadership is being handed over.',
  'Se está cediendo el liderazgo.',
);
export const clusterCaption = say('Nodes', 'Nodos');
export const clusterNode = say('Node', 'Nodo');
export const clusterState = say('State', 'Estado');
export const clusterLive = say('Available', 'Disponible');
export const clusterDown = say('No response', 'Sin respuesta');
export const clusterRoles = say(
  { leader: 'Leader', follower: 'Voter', learner: 'Catching up', edge: 'Edge' },
  { leader: 'Líder', follower: 'Con voto', learner: 'Poniéndose al día', edge: 'Borde' },
);
export const clusterApplied = say('Newest event', 'Último evento');
export const clusterLag = say('Behind by', 'Retraso');
export const clusterBackup = say('Newest backup', 'Última copia de seguridad');
export const clusterContact = say('Last contact {time}', 'Último contacto: {time}');
export const clusterDisk = say('Free disk space', 'Disco libre');
export const clusterCertificate = say('Certificate expires', 'El certificado caduca');
export const clusterVersion = say('Version', 'Versión');
export const clusterFull = say(
  (name: string) => `${name} is running out of disk space`,
  (name: string) => `A ${name} le queda poco espacio en disco`,
);
export const clusterDiskLow = say(
  'New keys, new workspaces and backups are refused until there is more space. Checks and ' +
    'revocations go on.',
  'Hasta que haya más espacio se rechazan claves y espacios nuevos y copias de seguridad. Las ' +
    'consultas y revocaciones continúan.',
);
export const clusterDiskCritical = say(
  'The node writes little more than revocations. Free some space soon: it recovers by itself.',
  'El nodo ya escribe poco más que revocaciones. Hace falta liberar espacio pronto. Después ' +
    'se recupera por sí mismo.',
);
export const clusterFormat = say('Ledger format', 'Formato del registro');
export const retentionForever = say(
  'The details of all checks are kept.',
  'Se conservan los detalles de todas las consultas.',
);
export const retentionKept = say(
  'The details of checks are kept for {time}.',
  'Los detalles de las consultas se conservan durante {time}.',
);
export const retentionRemoved = say(
  'Those from before {date} were removed.',
  'Se eliminaron los anteriores al {date}.',
);
export const clusterHere = say('This node', 'Este nodo');
export const clusterClock = say(
  (seconds: string) => `Its clock is off by ${seconds} s`,
  (seconds: string) => `Su reloj se desvía ${seconds} s`,
);

export const edgesTitle = say('Light edges', 'Nodos ligeros');
export const edgesGroups = say('Edge groups', 'Grupos de nodos ligeros');
export const edgesGroup = say('Group', 'Grupo');
export const edgesDisclosed = say('Personal data', 'Datos personales');
export const edgesRoundTrip = say('Round trip', 'Ida y vuelta');
export const edgesStarted = say('Started', 'Inicio');
export const edgesSearch = say('Name, group or version', 'Nombre, grupo o versión');
export const edgesStates = say(
  { current: 'Current', slow: 'Slow', silent: 'Silent' },
  { current: 'Al día', slow: 'Lento', silent: 'Sin contacto' },
);
export const edgesShown = say(
  (shown: string, all: string) => `${shown} of ${all}`,
  (shown: string, all: string) => `${shown} de ${all}`,
);
export const edgesHelp = say(
  'Slow and silent edges may miss revocations, so by default they refuse checks. ' +
    'Run “keyledger doctor” on them.',
  'Un nodo lento o sin contacto puede perder revocaciones, y por defecto no comprueba claves. ' +
    'Ejecute en él «keyledger doctor».',
);
