import { mariadb } from '../../bed'
import { testKills } from './kills'

testKills(mariadb)
