/** The address of a server, as a user enters it. */
import { fail, ok, t, type Result } from '#core/base'

const HINT = t`Example: https://ops.example:8443/quorate/`

/** Returns the base URL, whose path ends in a slash. Errors never quote the text, which may contain a token. */
export function parseServerUrl(text: string): Result<URL, 'invalid-input'> {
  const url = URL.canParse(text.trim()) ? new URL(text.trim()) : null
  if (url === null || !['http:', 'https:'].includes(url.protocol))
    return fail('invalid-input', t`A server's address must be a URL that starts with https:// or http://.`, HINT)
  if (url.username !== '' || url.password !== '')
    return fail('invalid-input', t`A server's address cannot contain a login.`, t`Specify the token separately.`)
  // An address copied from the browser has the page's route or the token in its fragment.
  return ok(new URL(`${url.origin}${url.pathname}${url.pathname.endsWith('/') ? '' : '/'}`))
}
