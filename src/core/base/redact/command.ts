/** Any argument of a program may be a secret, so these lists name what is not. */
import { anyOf, oneOf } from './rules'
import { SECRET_WORD } from './secrets'

const whole = (pattern: string): RegExp => new RegExp(`^${pattern}$`)
const program = (names: string): RegExp => whole(String.raw`(?:[\w./-]*/)?${oneOf(names)}`)

/** Their arguments are files, units or numbers. */
const PLAIN_PROGRAM = program(String.raw`
  \[ test cp mv ln rm cat cd dd cmp chmod chown mkdir sync touch sleep exit true false gzip gunzip zcat bzip2 xz zstd
  lz4 pigz pg_archivecleanup pg_ctlcluster systemctl journalctl service rc-service supervisorctl`)
/** They run the program that follows their options. */
const WRAPPER = program('sudo runuser env envdir exec nice ionice nohup timeout flock sshpass')
/** Even what looks like an option is their text. */
const PRINTER = program('echo printf')
const WRAPPED = program(String.raw`
  sh bash curl wget ssh scp rsync aws gsutil az rclone docker|podman pgbackrest wal-[ge] barman(?:-[a-z]+)* pg_[a-z]+
  [a-z-]+(?:sql|db|admin|-cli|ctl)`)
const SUBCOMMAND = whole(
  oneOf(`
  start stop restart reload status shutdown promote archive-push archive-get wal-push wal-fetch backup restore s3 cp
  copy upload download`),
)
const OPTION = /^(?:-[A-Za-z]|--[a-z][A-Za-z_-]*\d?)$/
/** What follows these is a file or a name. */
const PLAIN_OPTION = whole(oneOf('envdir -D --pgdata --datadir --defaults-file --config --stanza --host --port --role'))
const SECRET_OPTION = new RegExp(`^-(?:[apuPUw]|-.*(?:${SECRET_WORD}|auth|user|key))$`, 'i')

const SEPARATOR = /^(?:&&|\|\|?|[;&!({]|if|then|else)$/
const PUNCTUATION = /^(?:[?)}\]\\]|--?|fi|\d?>>?|<|\d?>&\d|[\d&]?>\/dev\/null)$/
const PLAIN = /^(?:[a-z]+=)?[\w./%@-]+$/
const PROGRAM_NAME = /^(?:[\w./-]*\/)?[A-Za-z_][\w.-]*$/
/** A WAL file, a path with PostgreSQL's placeholder for one, or a variable. */
const REFERENCE = /^(?:pg_wal\/[\w.]+|(?:[\w./-]*\/)?%[fpr](?:\.\w+)*|\$[A-Z_]+|\$\{\w+\})$/
const URL_ORIGIN = /^([a-z][a-z\d+]*:\/\/)(?:[^/@]*@)?([\w.-]+(?::\d+)?\/)[^@]*$/
/** A shell word, or the semicolon or line break that ends one. */
const WORDS = /(?:'[^']*'?|"(?:[^"\\]|\\[^]?)*"?|\$\([^)]*\)?|`[^`]*`?|\\[^]?|;(?=\S)|[^\s;'"\\`])+|[;\n]/g

/** For a server that drops the other words itself, before it sends a command. */
export const COMMAND_WORDS = {
  harmless: new RegExp(anyOf(SEPARATOR, PUNCTUATION, REFERENCE, SUBCOMMAND, OPTION, PLAIN_PROGRAM, WRAPPER, WRAPPED)),
  separator: SEPARATOR,
  programName: PROGRAM_NAME,
  plain: PLAIN,
  plainProgram: PLAIN_PROGRAM,
  plainOption: PLAIN_OPTION,
  secretOption: SECRET_OPTION,
  urlOrigin: URL_ORIGIN,
} as const

const unquoted = (word: string): string => word.replace(/^(['"])(.*)\1$/, '$2')

function redactValue(value: string, option: string): string {
  const text = unquoted(value)
  if (REFERENCE.test(text) || (PLAIN_OPTION.test(option) && PLAIN.test(text))) return value
  const [, scheme, host] = URL_ORIGIN.exec(text) ?? []
  return scheme === undefined ? '?' : `${scheme}${host}?`
}

function redactArgument(word: string, previous: string): string {
  if (SECRET_OPTION.test(previous) && !/^--[a-z-]+(?:=|$)/.test(word)) return '?'
  if (SUBCOMMAND.test(word) || OPTION.test(word)) return word
  const [, option, value = ''] = /^(--[a-z][\w.-]*|[A-Z][A-Z\d_]*(?==.*[^=]))=([^]*)/.exec(word) ?? []
  if (option !== undefined) return `${option}=${SECRET_OPTION.test(option) ? '?' : redactValue(value, option)}`
  // The value of a short option may follow it directly.
  return /^-[A-Za-z]/.test(word) ? `${word.slice(0, 2)}?` : redactValue(word, previous)
}

/**
 * Keeps the programs of a command line, the names of its options, the hosts of its URLs, and the arguments that are
 * known to be files or subcommands. Each other word becomes `?`.
 */
export function redactCommand(command: string): string {
  /** Of the simple command that is being read; empty at its start. */
  let current = ''
  let previous = ''
  function redactWord(word: string): string {
    const text = unquoted(word)
    if (SEPARATOR.test(word)) {
      current = ''
      return word
    }
    const isProgram =
      current === ''
        ? PROGRAM_NAME.test(text) || text === '['
        : WRAPPER.test(current) &&
          !['-p', 'envdir'].includes(previous) &&
          [PLAIN_PROGRAM, WRAPPER, PRINTER, WRAPPED].some((each) => each.test(text))
    if (isProgram) {
      current = text
      return word
    }
    if (current === '' && !/^(?:\w+=|[?\n]$)/.test(word)) current = '?'
    if (PUNCTUATION.test(word.trim()) || (PLAIN_PROGRAM.test(current) && PLAIN.test(text))) return word
    // It may be a line break or an operator without spaces, after which another program runs.
    if (PLAIN_PROGRAM.test(current)) current = '?'
    if (word === '\n') return word
    return PRINTER.test(current) ? '?' : redactArgument(word, previous)
  }
  return command
    .replace(WORDS, (word) => {
      const redacted = redactWord(word)
      if (word.trim() !== '\\' && word !== '\n') previous = unquoted(word)
      return redacted
    })
    .replace(/(?<=^|\s)\?(?:\s+\?(?=\s|$))+/g, '?')
}
