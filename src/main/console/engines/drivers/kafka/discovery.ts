import type { EngineDiscovery } from '../../attach/discovery'
import { readClientSettings } from './client-settings'

export const DISCOVERY: EngineDiscovery = {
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
