/** A service's own reason for a failure, made safe to show. Pure. */
import { unescape } from 'node:querystring'
import type { Endpoint } from './endpoint'

const CHARACTERS_MAX = 200
/** Shorter parts of a URL or header are words such as `api`. */
const PART_CHARACTERS_MIN = 6
/** Any URL, and anything that looks like a key. */
const SUSPECT = /\b\w{2,8}:\\?\/\\?\/\S+|(?=[\w+/=%-]*\d)[\w+/=%-]{20,}/g
/** Bounds the work of `SUSPECT`. */
const SCANNED_CHARACTERS_MAX = 2_000

function secretsOf({ url, headers = {}, ...login }: Endpoint): string[] {
  const { user = unescape(url.username), secret = unescape(url.password) } = login
  const parts = [url.pathname, url.search, url.username, ...Object.values(headers)]
    .flatMap((text) => text.split(/[/?&=; ]/))
    .filter(({ length }) => length >= PART_CHARACTERS_MIN)
  const logins = secret === '' ? [] : [secret, `${user}:${secret}`, `\0${user}\0${secret}`]
  return [...parts, ...logins]
    .flatMap((each) => [each, unescape(each), JSON.stringify(each).slice(1, -1), Buffer.from(each).toString('base64')])
    .sort((one, other) => other.length - one.length)
}

/** Returns one short line without the endpoint's secrets, which a service may echo. Empty for a web page. */
export function quote(response: string, endpoint: Endpoint): string {
  if (/^\s*</.test(response)) return ''
  const text = secretsOf(endpoint)
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), response)
    .replace(/[\p{C}\s]+/gu, ' ')
    .slice(0, SCANNED_CHARACTERS_MAX)
    .replace(SUSPECT, '***')
    .trim()
  return text.length > CHARACTERS_MAX ? `${text.slice(0, CHARACTERS_MAX)}…` : text
}
