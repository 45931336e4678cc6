import { mariadb } from '../../bed'
import { galera } from '../../bed/engines/mysql'
import { prove } from './experiment'
import { experimentOn } from './mysql-support'

prove(experimentOn(mariadb))
prove({
  ...experimentOn(galera),
  settings: (member) => ['wsrep-cluster-address=gcomm://n1,n2,n3', member === 'n1' ? 'wsrep-new-cluster' : ''],
  faults: [],
})
