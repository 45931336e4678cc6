import { patroni } from '../../bed'
import { testKills } from './kills'

testKills(patroni)
