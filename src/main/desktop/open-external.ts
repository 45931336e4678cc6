/** The only place that launches programs outside the app. */
import { shell } from 'electron'
import type { ErrorLog } from './error-log'
import { sanitizeExternalLink } from './links'

/** Only https links are opened. */
export async function openLink(text: string, log: ErrorLog): Promise<void> {
  const link = sanitizeExternalLink(text)
  if (link === null) return log.write('link refused', text.slice(0, 200))
  await shell.openExternal(link).catch((error: unknown) => log.write('link not opened', error))
}
