/** What the configuration file declares can be changed only there. */
import { fail, t, type Result, type Text } from '#core/base'

/** The failure of a change. `what` is the subject of its sentence, such as "The receiver pager". */
export const declaredError = (what: Text, file: string): Result<never, 'declared'> =>
  fail('declared', t`${what} is declared in ${file}.`, t`Change that file, then reload the server (SIGHUP).`)
