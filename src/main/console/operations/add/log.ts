/** The log of a newcomer. It is no member yet, so the console's reader of logs does not know it. */
import { redactMessage, t, truncate, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Target } from '../repair/hook'
import { runOnHost } from '../repair/host'
import { unitOf } from '../restart/transition'
import type { Context } from '../verb'

const LINES_MAX = 200
const QUOTE_CHARACTERS_MAX = 300

/** Returns the last lines. `reported`, the file that the server names, is read only as the owner of the data. */
export async function logLines(context: Context<unknown>, target: Target, reported?: string): Promise<string[]> {
  const [{ logFiles = [] }, unit] = [target.service, unitOf(target.service)]
  const journal = `journalctl --no-pager -o cat -n ${LINES_MAX} -u ${shellQuote(unit ?? '')}`
  const tail = (file: string): string => `tail -n ${LINES_MAX} ${shellQuote(file)}`
  const readers = [
    ...(unit === undefined ? [] : [`as_user root ${journal} || ${journal}`]),
    ...logFiles.map((file) => `as_reader ${shellQuote(file)} ${tail(file)}`),
    ...(reported ? [`as_user "$owner" ${tail(reported.replace(/^(?!\/)/, () => `${target.directory}/`))}`] : []),
  ]
  return (await runOnHost(context, target, `{ ${readers.join('\n')}\n:; } 2>/dev/null`)).split('\n')
}

export const quotingLog = (line: string | undefined): Translations | undefined =>
  line ? t`Its log says: ${truncate(redactMessage(line.trim()), QUOTE_CHARACTERS_MAX)}` : undefined
