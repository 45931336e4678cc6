import { nemesis, SUBJECTS } from '../../bed/nemesis'

nemesis('mariadb', SUBJECTS.mariadb)
