/** What the configuration file declares can be changed only there. */
import { fail, type Result } from '#core/base'

/** The failure of a change. `what` is the subject of its sentence, such as "The receiver pager". */
export const declaredError = (what: string, file: string): Result<never, 'declared'> =>
  fail('declared', `${what} is declared in ${file}.`, 'Change that file, then reload the server (SIGHUP).')
