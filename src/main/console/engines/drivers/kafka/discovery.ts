import type { EngineDiscovery } from '../../attach/discovery'
import { readClientSettings } from './client-settings'

/** The listener for other containers comes first: that for the host works only if every broker publishes it. */
function listenerPorts(environment: ReadonlyMap<string, string>): number[] | undefined {
  const setting = (name: string): string | undefined =>
    environment.get(`KAFKA_${name}`) ?? environment.get(`KAFKA_CFG_${name}`)
  const advertised = setting('ADVERTISED_LISTENERS') ?? ''
  const ofControllers = (setting('CONTROLLER_LISTENER_NAMES') ?? 'CONTROLLER').split(',')
  const isForHost = (name = ''): boolean => new RegExp(`\\b${name}://(localhost|host\\.|\\d)`).test(advertised)
  const listeners = Array.from((setting('LISTENERS') ?? advertised).matchAll(/(\w+):\/\/[^,]*:(\d+)/g))
  if (listeners.length === 0) return undefined
  return listeners
    .filter(([, name = '']) => !ofControllers.includes(name))
    .sort(([, one], [, other]) => Number(isForHost(one)) - Number(isForHost(other)))
    .map(([, , port]) => Number(port))
}

export const DISCOVERY: EngineDiscovery = {
  image: { ports: listenerPorts },
  traces: {
    programs: ['java'],
    command: / kafka\.Kafka( |$)/,
    files: ['/etc/kafka', '/etc/kafka/kraft', '/opt/kafka/config', '/opt/kafka/config/kraft'].map(
      (folder) => `${folder}/server.properties`,
    ),
    port: /\b(?!CONTROL|control)\w+:\/\/[^\s,/]*:(\d+)/,
    layout: {
      units: /kafka|confluent-(server|kcontroller)/,
      dataDir: /^\s*log\.dirs? *= *([^\s,]+)/,
      dataFile: /^(.*)\/(?!__cluster_metadata-)[^/]+-\d+\/\d{20}\.log$/,
      mainLogs: /\/(server|controller)\.log$/,
    },
  },
  readFile: readClientSettings,
}
