import { currentPrograms } from '#scripts/setup/engines.mjs'

type Package =
  | 'kubernetes-client'
  | 'kubernetes-helm'
  | 'kubernetes-server'
  | 'mongodb'
  | 'mysql-client'
  | 'mysql-server'
  | 'postgresql'
  | 'redis-server'
  | 'valkey-server'
  | 'rabbitmq-server'
  | 'consul'
  | 'nomad'
  | 'opensearch'
  | 'elasticsearch'
  | 'vault'
  | 'zookeeper'

export const IS_OLDEST = process.env['ENGINE_VERSIONS'] === 'oldest'

/** The folder of the programs of conda-forge's package; null if it is not installed. */
export const programsOf = (name: Package): string | null => currentPrograms(name)

/** The same with `ENGINE_VERSIONS=current` or `oldest`; else null, and the test takes Debian's programs. */
export const chosenPrograms = (name: Package): string | null =>
  IS_OLDEST || process.env['ENGINE_VERSIONS'] === 'current' ? programsOf(name) : null
