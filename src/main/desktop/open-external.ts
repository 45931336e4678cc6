/** The only place that launches programs outside the app. */
import { shell } from 'electron'
import type { ErrorLog } from './error-log'

const URL_CHARACTERS_MAX = 2048

function hasControlCharacter(text: string): boolean {
  return [...text].some((character) => character.charCodeAt(0) < 0x20 || character.charCodeAt(0) === 0x7f)
}

/**
 * Returns the normalised link, or null. Allows only https to a named host, without user information, control
 * characters, backslashes or surrounding whitespace.
 */
export function sanitizeExternalLink(text: string): string | null {
  if (text.length > URL_CHARACTERS_MAX || hasControlCharacter(text) || text.includes('\\') || text.trim() !== text)
    return null
  if (!/^https:\/\/[^/]/i.test(text)) return null
  try {
    const url = new URL(text)
    const plain =
      url.protocol === 'https:' &&
      url.hostname !== '' &&
      url.username === '' &&
      url.password === '' &&
      !/^https:\/\/[^/?#]*@/i.test(text)
    return plain ? url.href : null
  } catch {
    return null
  }
}

/** Only https links are opened. */
export async function openLink(text: string, log: ErrorLog): Promise<void> {
  const link = sanitizeExternalLink(text)
  if (link === null) return log.write('link refused', text.slice(0, 200))
  await shell.openExternal(link).catch((error: unknown) => log.write('link not opened', error))
}
