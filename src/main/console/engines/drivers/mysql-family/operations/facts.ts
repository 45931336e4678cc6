/** Where a server has its files. Every login may read these variables. */
import { posix } from 'node:path'
import type { FactSources } from '#console/hosts/reported-files'
import type { SqlControl } from './control'
import { readColumn } from './state'

export const FACTS = {
  async ask(control) {
    const [directory = ''] = await readColumn(control, 'SELECT @@datadir')
    const [log = ''] = await readColumn(control, 'SELECT @@log_error')
    if (!directory.startsWith('/')) return {}
    const dataDir = posix.resolve(directory)
    return { dataDir, logFiles: ['', 'stderr'].includes(log) ? [] : [posix.resolve(dataDir, log)] }
  },
  syntax: { binDir: /(\/[^\s'"]*)\/(?:mariadbd|mysqld)['"]?\s+['"]?--/ },
} satisfies FactSources<SqlControl>
