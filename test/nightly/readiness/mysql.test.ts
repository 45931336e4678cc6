import { mysql, mysqlGroup } from '../../bed'
import { prove } from './experiment'
import { experimentOn } from './mysql-support'

const settings = () => ['innodb-doublewrite=ON', 'wait_timeout=600']

prove({ ...experimentOn(mysql), settings })
prove({ ...experimentOn(mysqlGroup), settings, faults: [] })
