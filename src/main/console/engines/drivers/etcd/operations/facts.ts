/** The API of etcd names no file, so only the start command does. */
import type { FactSources } from '#console/hosts/reported-files'

export const FACTS = {
  syntax: { configFile: /--config-file[= ]['"]?(\/[^\s'"]+)/, binDir: /(\/[^\s'"]*)\/etcd['"]?\s+['"]?--/ },
} satisfies FactSources
