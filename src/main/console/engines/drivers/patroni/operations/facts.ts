/** Where a member has its files. Only its PostgreSQL can tell, and only with the database login. */
import type { FactSources } from '#console/hosts/reported-files'
import { FACTS as POSTGRES } from '../../postgres/operations/facts'
import type { PatroniControl } from './control'

export const FACTS = {
  ...POSTGRES,
  async ask(control, { clientAddress, extras }) {
    if (extras['data_directory'] === undefined) return {}
    // A member's configuration file is that of its Patroni.
    const { configFile: _configFile, ...files } = await control.inDatabase(clientAddress, POSTGRES.ask)
    return files
  },
  syntax: { ...POSTGRES.syntax, configFile: /(?:^|[\s'"])(\/[^\s'"]+\.(?:ya?ml|json))\b/ },
} satisfies FactSources<PatroniControl>
