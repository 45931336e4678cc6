import type { CauseTable } from '../../cause-table'
import { LINES } from '../hashicorp/causes'
import { PAST } from '../hashicorp/past'

export const CAUSES: CauseTable = { past: PAST, lines: LINES }
