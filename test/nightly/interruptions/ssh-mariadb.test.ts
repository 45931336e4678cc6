import { mariadb } from '../../bed'
import { testLostSsh } from './lost-ssh'

testLostSsh(mariadb)
