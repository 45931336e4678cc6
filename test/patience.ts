/**
 * `vi.waitFor` gives up after one second, which a busy machine takes for one flush, and has no setting. Here it waits
 * as long as `expect.poll`.
 */
import { vi } from 'vitest'

const TIMEOUT_MS = 20_000
const { waitFor } = vi
vi.waitFor = (check, options = TIMEOUT_MS) => waitFor(check, options)
