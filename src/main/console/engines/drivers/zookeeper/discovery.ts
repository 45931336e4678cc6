import type { EngineDiscovery } from '../../attach/discovery'

export const DISCOVERY: EngineDiscovery = {
  traces: {
    programs: ['java'],
    command: /org\.apache\.zookeeper\.server\./,
    files: ['/etc/zookeeper/conf/zoo.cfg', '/etc/zookeeper/zoo.cfg', '/opt/zookeeper/conf/zoo.cfg'],
    port: /^\s*(?:secureC|c)lientPort\s*=\s*(\d+)/,
    layout: { units: /zookeeper/, dataDir: /^\s*dataDir *= *(\S+)/ },
  },
}
