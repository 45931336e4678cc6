/** Finds the commands, statements and values that the prose of a log, an error or a program's output quotes. */
import { redactCommand } from './command'
import { isCustomSetting, isPlaceholder } from './custom-settings'
import { redactRejectedSettings } from './rejected-settings'
import { anyOf, apply, oneOf, type Rule } from './rules'
import { redactSecrets } from './secrets'
import { redactSetting } from './setting'
import { redactStatement, type Quoting } from './statement'
import { truncate } from './truncate'

/** Stands in for a statement while the prose before it is redacted. */
const MARK = '\uFFFC'
/** What follows an opening quote: up to the last quote, or to the end of a text that was cut. */
const QUOTATION = String.raw`([^]*?)(?= ?["«»][^"«»…${MARK}]{0,120}$|$)`

/** Chinese puts no space between these and a value. */
const FULL_WIDTH = String.raw`“\u3000-\u9FFF\uFF00-\uFF65`

const command = (_match: string, lead = '', words = ''): string => lead + redactCommand(words)
/** PostgreSQL, in its translations, and Patroni log the new value of a placeholder at a reload. */
const OF_PARAMETER = /p[aá]r[aá]m|парам|参数|パラメータ|매개 ?변수|^Changed /i
const setting = (_match: string, lead = '', name = '', value = ''): string =>
  lead + (isPlaceholder(name) && OF_PARAMETER.test(lead) ? '?' : redactSetting(name, value))

/** What precedes a command that ends with its line. */
const COMMAND_LEAD = anyOf(
  // sudo, cron, systemd and the shell's trace.
  /\b(?:COMMAND=|\(command continued\) |not allowed to execute '|CMD \(|Exec[A-Z][A-Za-z]+=(?!\{)|argv\[\]=)/,
  /[├└]─ *\d+ |^\++ (?=\S)/,
  // Galera, Patroni and the JVM.
  /\b(?:\[INFO\] Evaluating |Running: '|missing wal: |bootstrap script: |Command [Ll]ine: |java\.command=)/,
  /\b(?:[a-z]+_)+(?:command|cmd)['"]?(?: ?= ?| failed: |: (?=['"]))['"]?/,
)
/** How a quoted command begins: a program, and soon an option or a WAL file. Not Quorate's advice. */
const COMMAND_START = anyOf(
  /echo |(?!quorate |ssh -G |keytool |openssl pk)[\w./-]+(?: [^\s"«»]+){0,4}? (?:--?[A-Za-z]|%[pf]|pg_wal\/)/,
)
/** These take a password as an argument. */
const CLIENT = oneOf(String.raw`
  curl wget sshpass lftp smbclient openssl\x20enc gpg ldapsearch [a-z]{2,}sql(?:admin|dump|sh)? [a-z]+db(?:-[a-z]+)?
  mariabackup xtrabackup innobackupex wsrep_sst_[\w-]+ [a-z]+-cli mongo(?:sh|dump|restore)?`)
/** How it ended. */
const OUTCOME = anyOf(/ \(code=\w+, status=[\w/]+\)/, / ?: \d+ \([A-Z][a-z /]+\)/, /' as \w+ on [\w.-]+/)

const COMMANDS: readonly Rule[] = [
  // A setting's name and its value, in any language.
  [new RegExp(String.raw`^([^"»«]*["»«] ?([\w.]+) ?["«»][^"»«\n]{1,30}["»«] ?)${QUOTATION}`), setting],
  [/(\bChanged ([\w.]+) from )([^]*?)(?= \(restart might be required\)$|$)/, setting],
  // The result of a run, as release 0.6 worded it.
  [
    /(?<!\S)((\S+) (?:changed on \S+ from|已从) )[^]*/,
    (match: string, lead = '', name = '') => (isCustomSetting(name) ? `${lead}?` : match),
  ],
  // PostgreSQL's failed archive command, and its translations.
  [
    /((?:failed archive command|Archivbefehl|commande d'archivage|archiviazione|orden fallida|arkiveringskommando|Команда арх|გაშვებული ბრძანება|归档命令|アーカイブコマンド|아카이브 명령)[^:：\n]{0,30}[:：] ?)([^]*)/,
    command,
  ],
  [
    new RegExp(String.raw`((?:command|program|Befehl|commande) ["»«] ?|["»«“] ?(?=${COMMAND_START}))${QUOTATION}`),
    command,
  ],
  [/\b(Command '?\[|Failed to execute \[|JVM arguments \[|ENV=|proctitle=|argc=\d+ a0=).*/g, '$1?'],
  [new RegExp(String.raw`(${COMMAND_LEAD})((?:\\\n|.)*?)(?=${OUTCOME}?$)`, 'gm'), command],
  // Quorate itself quotes a host command in backticks.
  [/(`)([^`]+)(?=` (?:exited with|的退出码))/, command],
  [
    new RegExp(
      String.raw`(^|[\s"'(\x60${FULL_WIDTH}])((?:(?:[\w./-]*/)?${CLIENT}(?: [a-z]\S*)?|/[\w./-]+) --?[A-Za-z](?:\\\n|.)*?)(?=${OUTCOME}?$|\x60 )`,
      'gm',
    ),
    command,
  ],
]

/** What precedes a row, a document or a client's request, which runs to the end. */
const DATA_LEAD = anyOf(
  /row contains |(?:local|remote) (?:row|tuple) (?=\()|replica identity (?:full )?(?=\()|JSON data, line \d+: /,
  /AUDIT: (?:[^,\n]*,){7}/,
  /len \d+; hex |(?:TUPLE |RECORD)\(info_bits=/,
  /dup key: |Failed to parse (?:number|objectId) (?=')|Error parsing date string /,
  /argv\[[1-9]\d*\]: |with args beginning with: |Latest backlog is: |during protocol error: |qbuf initial bytes: /,
  /MSG_PAYLOAD: |Last message in was |When \w+ state +== |Re(?:quest|sponse) Body: /,
)

/** Where error messages quote data. Punctuation is matched where possible, since words may be translated. */
const DATA: readonly Rule[] = [
  [/\) ?= ?\([^]*?(?:\)(?=[^)]*$)(?=[«»" .])|$)/, ')=(?)'],
  [new RegExp(String.raw`\b(${DATA_LEAD})[^]*`), '$1?'],
  [/(\$\d+ = )'(?:[^']|'')*'?/g, '$1?'],
  [
    /\b(Duplicate entry |value: |string: |to use near |the value of |out of range in |, record |syntax error: )'(?!…' for key)[^]*?(?:'(?= for (?:key|column|function) | at line | would lead )|$)/g,
    '$1?',
  ],
  [/\b(at or near |near token )"[^]*?(?:"(?= at character \d+$)|$)/, '$1?'],
  [/\b((?:key|value|range_end):)(?:"(?:[^"\\]|\\.)*"?|\\".*?(?:[^\\]\\"|$))/g, '$1?'],
]

const VERB = oneOf(`
  select insert update delete replace merge create alter drop rename truncate grant revoke set call do with values copy
  load change start begin show explain prepare execute`)

/** What precedes a statement, whatever that begins with. */
const STATEMENT_LEAD = anyOf(
  // After an article, the word is no label: a sentence about a statement may go on with the server's reason.
  new RegExp(
    String.raw`\b(?!(?<=\b(?:an?|the|this|that) )(?:statement|query): +(?!${VERB}\b)[a-z])` +
      String.raw`(?:statement|query(?: text| \(0x\w+\))?|was running|SQL command|cron job \d+ starting): +['"]?`,
  ),
  /(?<=^|ms +)(?:execute(?: fetch from)?|parse|bind) \S+: +['"]?/,
  /\b(?:SQL(?![ -]fun[ck]tion)[ 文-][^\s"»«]{0,12}|PL\/pgSQL (?:assignment|expression)) ?["»«]/,
  /^Process \d+: |\bQuery\t|\bquery id \d+ (?:[\d.]+ )?/,
)
/** How statements and their lines begin. These words are also prose, so they must start a line or a quotation. */
const STATEMENT_START = anyOf(
  /\/\*[\s!+]|\(*select\s|with\s+(?:recursive\s+)?\w+\s*(?:\(|as\b)|(?:call|set)\s+(?:\w+\s+)?[\w.@]+\s*[(=]|do\s+\$/,
  /(?:and|or)\s+[\w."`]+\s*(?:[=<>]|in\s*\(|like\s+')/,
  /(?:create|alter)\s+(?:user|role|table|subscription|server|event|function|procedure|or replace)\b/,
)
const STATEMENT_PART = anyOf(
  /(?:insert|replace|merge)\s+(?:(?:ignore|delayed|\w+_priority)\s+)*into\s|delete\s+from\s/,
  /update\s+\S+\s+set\s|update\s[^]{0,200}?\sset\s+[^\s=]+\s*=/,
  /where\s+[\w."`]+\s*(?:[=<>]|in\s*\(|like\s)|values\s*\(['"\d]/,
)
const STATEMENT = new RegExp(
  String.raw`${STATEMENT_LEAD}|(?:^[ \t]*|: +|：|['"»«“] ?)(?=${STATEMENT_START})|\b(?=${STATEMENT_PART})`,
  'im',
)

const redactProse = (text: string): string => redactSecrets(apply(DATA, apply(COMMANDS, redactRejectedSettings(text))))
const redactSql = (text: string, quoting: Quoting): string => redactSecrets(redactStatement(text, quoting))

function redactOne(text: string, quoting: Quoting): string {
  const found = STATEMENT.exec(text)
  if (found === null) return redactProse(text)
  const start = found.index + found[0].length
  const prose = redactProse(text.slice(0, start) + MARK)
  // Without the mark, what looks like a statement lies within a command or a value that has just been redacted.
  return prose.endsWith(MARK) ? prose.slice(0, -1) + redactSql(text.slice(start), quoting) : prose
}

/** `Process 12: ` in any language. */
const PROCESS = /(\n[ \t]*\p{L}+ ?(\d+) ?[:：] ?)/gu

/**
 * A deadlock report names its processes, and then lists their statements. Each may be cut within a literal, so each is
 * read by itself. Returns null for any other text.
 */
function redactDeadlock(text: string, quoting: Quoting): string | null {
  const head = text.split(PROCESS, 1)[0] ?? ''
  if (head === text || STATEMENT.test(head)) return null
  const named = new Set(head.match(/\d+/g))
  const leads = [...text.matchAll(PROCESS)].filter(([, , pid = '']) => named.has(pid))
  if (leads[0]?.index !== head.length || redactProse(head + MARK) !== head + MARK) return null
  const statements = leads.map(
    ({ 0: lead, index }, at) => lead + redactSql(text.slice(index + lead.length, leads[at + 1]?.index), quoting),
  )
  return head + statements.join('')
}

/** A state, a short name, a position or an address, as most fields are. */
const WORD = /^(?:[\w.-]{0,22}|[\d.:,/ -]+)$/

/** A member that is down fails with the same text at each poll. Only texts with nothing to redact are remembered. */
const harmless = new Set<string>()
const HARMLESS_MAX = { entries: 8_192, characters: 300 } as const

function rememberHarmless(text: string): void {
  if (harmless.size >= HARMLESS_MAX.entries) harmless.clear()
  // A copy, because a slice would keep the whole response in memory.
  harmless.add(` ${text}`.slice(1))
}

export function redactMessage(text: string, quoting: Quoting = 'standard'): string {
  if (WORD.test(text)) return text
  const isCacheable = quoting === 'standard' && text.length <= HARMLESS_MAX.characters
  if (isCacheable && harmless.has(text)) return text
  const redacted = (text.includes('\n') ? redactDeadlock(text, quoting) : null) ?? redactOne(text, quoting)
  if (isCacheable && redacted === text) rememberHarmless(text)
  return redacted
}

const NAME_CHARACTERS_MAX = 200

/** For a name that a client has chosen. Many give their command line, or the URL to which they connect. */
export const redactName = (name: string): string => redactMessage(truncate(name, NAME_CHARACTERS_MAX))
