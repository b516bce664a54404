#include "http/import/import_phrases.hpp"

#include <array>

namespace keyledger { inline namespace http {
namespace {

constexpr auto all_import_phrases = std::to_array<ImportPhrase>({
    // Places, and what stands around a message
    {"column {}", "columna {}"},
    {"key {#}:", "clave {}:"},
    {"warning:", "aviso:"},
    {"(nothing was imported)", "(no se importó nada)"},
    {"(or --{})", "(o --{})"},
    {"(the file's {} overrides --environment)",
     "(el valor {} del archivo prevalece sobre --environment)"},
    {"the import itself would stop:", "la importación se detendría:"},
    {"there may be more errors than these", "puede haber más errores"},
    // The file
    {"`file` must be Base64.", "`file` debe estar en Base64."},
    {"can't be read:", "no se puede leer:"},
    {"has no keys: check that the export succeeded",
     "no contiene claves: compruebe la exportación"},
    {"is Kong's declarative configuration, which only the command line reads: run `keyledger keys "
     "import` with this file and --tokens",
     "es la configuración declarativa de Kong, que solo se puede leer con la línea de comandos: "
     "ejecute `keyledger keys import` con este archivo y --tokens"},
    {"file has no keys", "el archivo no contiene claves"},
    {"is too long for one request", "es demasiado larga para una solicitud"},
    {"has more than {#} values: use keyledger keys import",
     "tiene más de {} valores: use keyledger keys import"},
    {"has more than {#} keys: split the file", "hay más de {} claves: divida el archivo"},
    {"has too many keys for one request: write one key in each line, for example with jq -c "
     "'.data[]'",
     "tiene demasiadas claves para una solicitud: escriba una por línea, por ejemplo con jq -c "
     "'.data[]'"},
    {"has too many keys for one page: write one key in each line",
     "tiene demasiadas claves para una página: escriba una por línea"},
    {R"(is not {}: save the file as UTF-8 (in Excel as "CSV UTF-8"), or use --encoding)",
     R"(no está en {}: guarde el archivo como UTF-8 (en Excel, "CSV UTF-8") o use --encoding)"},
    {"has a NUL byte, as UTF-16 without a byte-order mark does: save the file as UTF-8 (in Excel "
     "as \"CSV UTF-8\"), or use --encoding",
     "tiene un byte NUL, como el UTF-16 sin marca de orden de bytes: guarde el archivo como UTF-8 "
     "(en Excel, \"CSV UTF-8\") o use --encoding"},
    {"has too many columns (more than {#})", "tiene demasiadas columnas (más de {})"},
    {", or too long a name of one", ", o una con un nombre demasiado largo"},
    {"names no column for the tokens: call it token, or use --column token=NAME",
     "no nombra ninguna columna de tokens: llámela token o use --column token=NOMBRE"},
    {"names no column for the digests, such as digest or token_hash; use --column digest=NAME",
     "no nombra ninguna columna de hashes, como digest o token_hash; use --column digest=NOMBRE"},
    {"has {#} cells, but the first line", "tiene {} celdas, pero la primera línea tiene"},
    {"the list goes on after this page: append the other pages to the file",
     "la lista continúa tras esta página: añada las demás páginas al archivo"},
    {"the list has {#} keys, but the file only {#}: append the other pages to the file",
     "la lista tiene {} claves, pero el archivo solo {}: añada las demás páginas al archivo"},
    // JSON
    {"is not a JSON object", "no es un objeto JSON"},
    {"ends too early, in line {}: a closing quotation mark or bracket is missing",
     "termina antes de tiempo, en la línea {}: falta cerrar unas comillas, una llave o un "
     "corchete"},
    {"has an extra comma in line", "tiene una coma de más en la línea"},
    {R"(has quotation marks other than " in line)", R"(tiene comillas distintas de " en la línea)"},
    {"is a comment, which JSON does not allow", "es un comentario, y JSON no los admite"},
    {"has a comment in line {}, which JSON does not allow",
     "tiene un comentario en la línea {}, y JSON no los admite"},
    {"has a string without a closing quotation mark in line",
     "tiene un texto sin comillas de cierre en la línea"},
    {"lacks a comma or a colon after line {#}", "falta una coma o dos puntos tras la línea {}"},
    {", or in it", ", o en ella"},
    {"is not valid JSON at", "no es JSON válido en"},
    {"in line {#}", "en la línea {}"},
    {"is empty", "no tiene contenido"},
    {"is not UTF-8 in line {}: save it as UTF-8",
     "no está en UTF-8 en la línea {}: guárdelo como UTF-8"},
    {"is nested deeper than {#} levels", "tiene más de {} niveles de anidamiento"},
    {"has more than {#} values", "tiene más de {} valores"},
    {"has {*} twice", "tiene {} dos veces"},
    // Options
    {"must be sha256, sha512, sha512-unhex or hmac-sha256; bcrypt, PBKDF2, scrypt and Argon2 "
     "are recognized without it",
     "debe ser sha256, sha512, sha512-unhex o hmac-sha256; bcrypt, PBKDF2, scrypt y Argon2 se "
     "reconocen sin indicarlo"},
    {"--tokens can't be combined with --hash or --hash-skips-prefix",
     "--tokens no se puede combinar con --hash ni con --hash-skips-prefix"},
    {"must be FIELD=NAME, such as expiresAt=valid_through, not {}; keyledger help keys import "
     "lists the fields",
     "debe ser CAMPO=NOMBRE, como expiresAt=valid_through, no {}; keyledger help keys import "
     "enumera los campos"},
    {"needs --customers", "requiere --customers"},
    {"--column and --ignore-column name {} twice", "--column nombra {} dos veces"},
    {"must be a name that `iconv -l` lists, such as",
     "debe ser un nombre de la lista de `iconv -l`, como"},
    {"has no column {}, which --column names", "no tiene la columna {}, indicada en --column"},
    // Tokens and hashes
    {"has no digest", "no tiene hash"},
    {"holds a hash, which must not become a token",
     "contiene un hash, que no debe convertirse en token"},
    {"holds no token, but a masked one, a placeholder, a comment or other text",
     "no contiene un token, sino uno enmascarado, un valor de relleno, un comentario u otro texto"},
    {"begins like a comment: remove the line, or put its first cell in quotation marks",
     "empieza como un comentario: elimine la línea o ponga su primera celda entre comillas"},
    {"is too short for a list of tokens: if it is one, add the heading token",
     "es demasiado corta para una lista de tokens: si es uno, añada el encabezado token"},
    {"holds a token of more than {#} bytes", "contiene un token de más de {} bytes"},
    {"holds no hash of that algorithm", "no contiene un hash de ese algoritmo"},
    {"holds a hash that would take too long to check",
     "contiene un hash que tardaría demasiado en comprobarse"},
    {"holds a salted hash, which is found by the first characters of its token: use --column "
     "prefix=NAME",
     "contiene un hash con sal, que se localiza por el inicio de su token: use --column "
     "prefix=NOMBRE"},
    {"needs a prefix that is the first 1 to {#} characters of its token",
     "necesita un prefijo con los primeros 1 a {} caracteres de su token"},
    {"is named like a hash: leave out --tokens; adding --column token={} would make these "
     "values work as tokens",
     "tiene nombre de hash: no use --tokens; con --column token={} estos valores funcionarían "
     "como tokens"},
    {"could hold tokens in the clear or their hashes: use --hash, such as --hash sha256",
     "podría contener tokens en claro o sus hashes: use --hash, por ejemplo con sha256"},
    {"; --tokens is only for the very values that clients send",
     "; --tokens es solo para los valores exactos que envían los clientes"},
    {"holds a hash of knox 4: use --hash sha512-unhex if you run that version; knox 5 rejects "
     "its token, so leave the row out",
     "contiene un hash de knox 4: use --hash sha512-unhex si tiene esa versión; knox 5 rechaza "
     "su token, y en ese caso omita la fila"},
    {"holds SHA-256, which must be of the whole token",
     "contiene un SHA-256, que debe ser del token completo"},
    {"its digest is not SHA-256 in hexadecimal or Base64, nor another hash that can be imported",
     "su hash no es SHA-256 en hexadecimal o Base64, ni otro que se pueda importar"},
    {"its digest looks like {}, which can't be imported: issue new keys",
     "su hash parece {}, que no se puede importar: emita claves nuevas"},
    {"is read as a list of digests; tokens in the clear need --tokens",
     "se lee como una lista de hashes; si son tokens, use --tokens"},
    // Limits and numbers
    {"has no window: name the old system's, as in 300/1h, or use --column rateLimit/WINDOW={}",
     "no tiene periodo: indique el del sistema anterior, como en 300/1h, o use --column "
     "rateLimit/PERIODO={}"},
    {"could mean no limit or no access: write a limit above 0, or leave the row out",
     "podría significar sin límite o sin acceso: escriba un límite mayor que 0 u omita la fila"},
    {"would be a second quota, but a key has only one",
     "sería una segunda cuota, pero una clave solo tiene una"},
    {"may be the use of the quota in another unit: convert it, and map it to {} with --column",
     "puede ser el consumo de la cuota en otra unidad: conviértalo y asígnelo a {} con --column"},
    {"may be the use of the quota: use --column used=NAME",
     "puede ser el consumo de la cuota: use --column used=NOMBRE"},
    {"doesn't count against the plan's quota; if it is this period's use, use --column used={}",
     "no se descuenta de la cuota del plan; si es el consumo de este periodo, use --column "
     "used={}"},
    {"needs a quota of the key; if it is the customer's, use --column customer.{}",
     "requiere una cuota de la clave; si es la del cliente, use --column customer.{}"},
    {"never refills in rows without a quota or a plan",
     "nunca se repone en las filas sin cuota ni plan"},
    {"has no effect in rows without a quota of their own",
     "no tiene efecto en las filas sin cuota propia"},
    {"is not a window: write it with a unit, from 1s to 366d, or as month",
     "no es un periodo: escríbalo con unidad, de 1s a 366d, o como month"},
    {"has no anchor after the @", "no tiene inicio de periodo tras la @"},
    {"is not an anchor for this window: write 17 for a month, sunday for a week, 03-17 for a "
     "year, or a date like 2026-03-17",
     "no es un inicio para este periodo: escriba 17 para un mes, sunday para una semana, 03-17 "
     "para un año, o una fecha como 2026-03-17"},
    {"is not a whole number from 0 to", "no es un número entero de 0 a"},
    {"is not a whole number", "no es un número entero"},
    {"budgets become quotas of {#} units for each dollar (--units-per-dollar); charge each "
     "call's cost",
     "los presupuestos pasan a ser cuotas de {} unidades por dólar (--units-per-dollar); cargue"
     " el coste de cada llamada"},
    {"is not an amount like 12.50 that fits into a quota",
     "no es un importe como 12.50 que quepa en una cuota"},
    {"may have been rounded by a spreadsheet: write all of its digits",
     "puede haberse redondeado en una hoja de cálculo: escriba todos sus dígitos"},
    {"could mean {} or have three decimals: write only digits",
     "podría significar {} o tener tres decimales: escriba solo dígitos"},
    {"is too large", "es demasiado grande"},
    {"is not 0% to 100% with up to four decimals",
     "no está entre 0% y 100% con hasta cuatro decimales"},
    {"is a percentage, and needs a limit beside it", "es un porcentaje y necesita un límite"},
    {"sets no limits, because the workspace has no plans",
     "no fija límites, porque el espacio no tiene planes"},
    // Dates
    {"could be {*} or {*}, and no other row of the column shows which: write the date in one of"
     " these forms",
     "podría ser {} o {}, y ninguna otra fila lo aclara: escriba la fecha de una de estas "
     "formas"},
    {"could mean {*} or {*}: write one of these",
     "podría significar {} o {}: escriba una de las dos"},
    {"is not a date: write it like 2027-12-31", "no es una fecha: escríbala como 2027-12-31"},
    {"may be in the future: use --column notBefore={}",
     "puede estar en el futuro: use --column notBefore={}"},
    {"sets no expiry where it has 0, -1 or infinity",
     "no fija caducidad donde contiene 0, -1 o infinity"},
    {"sets no expiry where it has 0001-01-01", "no fija caducidad donde contiene 0001-01-01"},
    {"each ttl counts from {} (--exported-at)",
     "cada ttl se cuenta desde {}, la fecha de la exportación"},
    // Columns
    {"is taken for a label, and ignored; if it restricts keys, map it with --column",
     "se considera una etiqueta y se ignora; si restringe las claves, asígnela con --column"},
    {"has several values, so one API would accept the keys of another (import each into its own"
     " workspace)",
     "tiene varios valores, por lo que una API aceptaría las claves de otra (importe cada una "
     "en su propio espacio)"},
    {"of the consumer {}", "del consumidor {}"},
    {"is not understood without --customers", "no se entiende sin --customers"},
    {"can't be imported as it is (", "no se puede importar tal cual ("},
    {"is not understood, and could end or restrict a key",
     "no se entiende, y podría anular o restringir una clave"},
    {"use --column FIELD=NAME if a field has the same meaning, or see keyledger help keys "
     "import",
     "use --column si un campo significa lo mismo, o consulte keyledger help keys import"},
    {"may name an account of the workspace: write the account's ID",
     "puede referirse a una cuenta del espacio: escriba el ID de la cuenta"},
    {"has only zeros after 15 digits, so a spreadsheet may have rounded its IDs: export the "
     "column again as text",
     "solo tiene ceros tras 15 dígitos, así que una hoja de cálculo pudo redondear sus ID: "
     "vuelva a exportarla como texto"},
    {"has a number that a spreadsheet has rounded, like 1.23457E+17: export the column again as"
     " text",
     "tiene un número redondeado por una hoja de cálculo, como 1.23457E+17: vuelva a exportarla"
     " como texto"},
    {"is too long for one key", "es demasiado larga para una clave"},
    {"is a spreadsheet's error: write the old system's value",
     "es un error de la hoja de cálculo: escriba el valor del sistema anterior"},
    {"sets no restriction where it has a value such as all or n/a",
     "no restringe nada donde tiene un valor como all o n/a"},
    {"columns {} and {} are both {}, and they differ: keep only the stricter value",
     "las columnas {} y {} son ambas {} y difieren: conserve solo el valor más estricto"},
    {"is not a list of texts", "no es una lista de textos"},
    {"has no scope with the same meaning: list the names that it allowed",
     "no tiene un permiso equivalente: enumere los nombres que permitía"},
    {"has too many settings in its metadata, or too long a name",
     "tiene demasiados ajustes en sus metadatos, o un nombre demasiado largo"},
    {"is not KIND/ID, such as agent/a1", "no es TIPO/ID, como agent/a1"},
    {"in this workspace, a key without scopes has full access; use --scopes to name what it may"
     " do",
     "en este espacio, una clave sin permisos tiene acceso total; indique en --scopes qué puede"
     " hacer"},
    // Keys that have ended
    {"is empty in line {}; keys without a status count as active",
     "está vacía en la línea {}; las claves sin estado se consideran activas"},
    {"is empty here but not in other rows, so the key may have ended: write false, unless the "
     "old system accepts the key",
     "está vacía aquí pero no en otras filas, así que la clave puede estar anulada: escriba "
     "false, salvo que el sistema anterior la acepte"},
    {"marks a key as ended that works in another row: remove that other row",
     "marca como anulada una clave que funciona en otra fila: elimine esa otra fila"},
    {"is not understood, and a revoked key must not be imported as valid:",
     "no se entiende, y una clave revocada no debe importarse como válida:"},
    {"map the column that shows the state, or leave the row out",
     "asigne la columna que indica el estado u omita la fila"},
    {"if it is a time, use --column expiresAt={}, or leave the row out",
     "si es una fecha, use --column expiresAt={}; si no, omita la fila"},
    {"write active only where the old system accepts the key, or leave the row out",
     "escriba active solo si el sistema anterior acepta la clave; si no, omita la fila"},
    {"may mean that the key was never activated: leave the row out",
     "puede significar que la clave nunca se activó: omita la fila"},
    {"could not check whether a key that was left out works here; that needs keys:read",
     "no se pudo comprobar si alguna clave omitida funciona aquí; hace falta keys:read"},
    {"the import is complete, but it never ends a key: revoke or suspend those above",
     "la importación terminó, pero nunca anula claves: revoque o suspenda las indicadas"},
    {"has ended, but works here as", "está anulada, pero aquí funciona como"},
    {"1 key was left out, because the file marks it as revoked, disabled or suspended",
     "se omitió 1 clave, porque el archivo la marca como revocada, desactivada o suspendida"},
    {"{#} keys were left out, because the file marks them as revoked, disabled or suspended",
     "se omitieron {} claves, porque el archivo las marca como revocadas, desactivadas o "
     "suspendidas"},
    // Owners and customers
    {"the keys get no owner; if column {} names it, use --column owner=NAME",
     "las claves quedan sin propietario; si la columna {} lo indica, use --column owner=NOMBRE"},
    {"takes precedence over {} as the owner; to share a customer's limits, use --column "
     "owner={}",
     "prevalece sobre {} como propietario; para compartir los límites de un cliente, use "
     "--column owner={}"},
    {"has a customer but no owner: fill it in, or use --column owner=NAME",
     "tiene cliente pero no propietario: indíquelo o use --column owner=NOMBRE"},
    {"has a customer that can't be read", "tiene un cliente que no se puede leer"},
    {"describes its customer differently from line",
     "describe a su cliente de otra forma que la línea"},
    {"has days of the month; customers on weekly or yearly plans need a date",
     "contiene días del mes; los clientes con planes semanales o anuales necesitan una fecha"},
    {"keys that will belong to a customer: {#} of {#}",
     "claves que pertenecerán a un cliente: {} de {}"},
    {"new customers: {#}", "clientes nuevos: {}"},
    {", on the default plan {}", ", con el plan predeterminado {}"},
    {"unless the file names one", "salvo que el archivo indique otro"},
    {"keys that will be skipped because another workspace has their tokens: {#}",
     "claves que se omitirán porque otro espacio de trabajo tiene sus tokens: {}"},
    {"keys that will be skipped because their tokens are in use: {#}",
     "claves que se omitirán porque sus tokens ya están en uso: {}"},
    {"the server has checked only a part of the file, because at least {#} tokens belong to keys"
     " that you may not read",
     "el servidor solo ha comprobado una parte del archivo, porque al menos {} tokens son de "
     "claves que usted no puede leer"},
    // Other systems
    {"this group would become the same scope as the one in line {#}; rename one of them",
     "este grupo se convertiría en el mismo permiso que el de la línea {}; cambie el nombre de uno "
     "de ellos"},
    {"is read as keys of", "se lee como claves de"},
    {"permissions, rate limits and allowed addresses from its other tables are imported only if"
     " your export joins them",
     "los permisos, límites de frecuencia y direcciones permitidas de sus otras tablas solo se "
     "importan si la exportación los incluye"},
    {"the budgets and limits of users are in another table, and are not imported",
     "los presupuestos y límites de los usuarios están en otra tabla y no se importan"},
    {"its plugins, such as acl and rate-limiting, are not imported",
     "sus plugins, como acl y rate-limiting, no se importan"},
    {"an expiration in config/sanctum.php is not in the table, and is not imported",
     "la caducidad de config/sanctum.php no está en la tabla y no se importa"},
    {"a hash with a separate salt never matches its token: export it in a form that contains "
     "the salt, such as pbkdf2_sha256$ROUNDS$SALT$HASH, or issue new keys",
     "un hash con la sal aparte nunca coincide con su token: expórtelo con la sal incluida, "
     "como pbkdf2_sha256$RONDAS$SAL$HASH, o emita claves nuevas"},
    {"these are root keys of Unkey itself: leave their rows out",
     "son claves raíz del propio Unkey: omita sus filas"},
    {"these keys still have the hash of an earlier system",
     "estas claves aún tienen el hash de un sistema anterior"},
    {"if it only says whose key it is, use --column owner=NAME",
     "si solo indica de quién es la clave, use --column owner=NOMBRE"},
    {"plugins may admit, deny or limit these groups: use --column scopes/group=consumer_groups, "
     "and check those scopes in your API",
     "los plugins pueden admitir, denegar o limitar estos grupos: use --column "
     "scopes/group=consumer_groups y compruebe esos permisos en su API"},
    {"has no past time in line {#}", "no tiene una fecha pasada en la línea {}"},
    {"has a use before the key's creation in line {#}",
     "tiene un uso anterior a la creación de la clave en la línea {}"},
    {"such values stay unknown", "esos valores quedan como desconocidos"},
    {"it names", "contiene"},
    {"a ttl of 0 sets no expiry, as in Kong", "un ttl de 0 no fija caducidad, como en Kong"},
    {"may mean that the key has just expired: leave the row out, or write null if it never expires",
     "puede indicar que la clave acaba de caducar: omita la fila, o escriba null si no caduca"},
    {"it may confine the key, or refer to shared limits: replace it with a column named "
     "resource, or create accounts with those limits and replace it with their IDs, in a column"
     " named account",
     "puede restringir la clave o referirse a límites compartidos: sustitúyala por una columna "
     "llamada resource, o cree cuentas con esos límites y sustitúyala por sus ID, en una "
     "columna llamada account"},
    {"it refers to limits in another table: export them as customer_rate_limit or "
     "customer_quota and use --customers, or create accounts with those limits, and put their "
     "IDs into a column named account",
     "se refiere a límites de otra tabla: expórtelos como customer_rate_limit o customer_quota "
     "y use --customers, o cree cuentas con esos límites y ponga sus ID en una columna llamada "
     "account"},
    {"a key without a budget can count model tokens in its quota, with the FIELD quota/1m or "
     "quota/day, if your API charges them",
     "una clave sin presupuesto puede contar tokens del modelo en su cuota, con el campo "
     "quota/1m o quota/day, si su API los carga"},
    {"keyledger doesn't limit concurrent requests: use your gateway",
     "keyledger no limita las solicitudes simultáneas: use su pasarela"},
    {"a key has only one quota, and its account another",
     "una clave solo tiene una cuota, y su cuenta otra"},
    {"express it as scopes, and check them in your API",
     "exprésela como permisos y compruébelos en su API"},
    {"keyledger doesn't rotate keys by itself: give them an expiry",
     "keyledger no rota las claves por sí solo: asígneles una caducidad"},
    {"export the time of expiry instead, as expires_at",
     "exporte en su lugar la fecha de caducidad, como expires_at"},
    // The result
    {"{#} keys from the first {#} lines are imported",
     "se importaron {} claves de las primeras {} líneas"},
    {"0 keys are imported", "no se importó ninguna clave"},
    {"ignored columns:", "columnas ignoradas:"},
    {"this has moved the ledger to format {}: versions that read only older formats can no "
     "longer open it",
     "el registro ha pasado al formato {}: las versiones que solo leen formatos anteriores ya "
     "no pueden abrirlo"},
    {"This node is busy with other reports or imports.",
     "Este nodo está ocupado con otros informes o importaciones."},
});

}  // namespace

std::span<const ImportPhrase> import_phrases() {
    return all_import_phrases;
}

}}  // namespace keyledger::http
