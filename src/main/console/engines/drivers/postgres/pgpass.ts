/** Parses pasted lines of a password file: `host:port:database:user:password`. The file itself is never read. */
import { isIPv6 } from 'node:net'
import { joinHostPort } from '#core/base'
import {
  lineName,
  matchGroups,
  sourceTextAt,
  syntheticText,
  type ParsedSetting,
  type SourceText,
} from '../../attach/shell-parser'

const FIELD = String.raw`(?! )((?:\\.|[^:\\])+)`
const ENTRY = new RegExp(String.raw`^#?\s*((?:\\.|[^\s:\\[,=])+|\[[\w:.%]+\]):(\d\w*|\*):${FIELD}:${FIELD}:(.*)$`)
/** A line without its outer white space, or the quoted text of `echo "…" >> ~/.pgpass`. */
const LINE = /^(?:\$ )?echo (["'])(.*)\1 *>.*|(\S(?:.*\S)?)/m
const DEFAULT_PORT = '5432'

const unescaped = ({ text, at }: SourceText): SourceText => ({ text: text.replace(/\\(.)/g, '$1'), at })
/** A wildcard leaves the field to the user. */
const specific = (field: SourceText | undefined): string => (!field || field.text === '*' ? '' : unescaped(field).text)

/** Entries with the login of the first are members of one cluster. Returns null if the text has no entry. */
export function parsePgpass(text: string): ParsedSetting[] | null {
  const settings: ParsedSetting[] = []
  const endpoints = new Set<string>()
  let firstLogin: string | undefined
  for (const [, quoted, plain] of matchGroups(sourceTextAt(text), LINE)) {
    const line = (quoted?.text === '' ? plain : quoted) ?? syntheticText('')
    const [host, port, database, user, password] = isIPv6(line.text) ? [] : (matchGroups(line, ENTRY)[0] ?? [])
    if (password) settings.push(['secret', password])
    if (line.text.startsWith('#')) continue
    const login = password && JSON.stringify([user?.text, password.text])
    if (password && firstLogin === undefined) {
      firstLogin = login
      settings.push(
        ['dbname', syntheticText(specific(database))],
        ['user', syntheticText(specific(user))],
        ['password', unescaped(password)],
      )
    }
    if (login === undefined || login !== firstLogin) settings.push(['ignored', lineName(text, line)])
    else if (specific(host) !== '')
      endpoints.add(joinHostPort(specific(host).replace(/^\/.*/, '127.0.0.1'), specific(port) || DEFAULT_PORT))
  }
  return firstLogin === undefined ? null : [...settings, ['host', syntheticText([...endpoints].join(','))]]
}
