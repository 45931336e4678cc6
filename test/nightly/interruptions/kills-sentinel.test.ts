import { sentinel } from '../../bed'
import { testKills } from './kills'

testKills(sentinel)
