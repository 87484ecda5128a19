# A host outside the cluster uses the VIP: every node names it, the one that did not see it too, and the holder announces itself again.
nodes 200 150 100
at 0s start A B C
at 8s announcements A
at 8s say it announces itself once, as a host that starts; two nodes see it
at 8s foreign 7 A
at 8s foreign 7 B
at 14s announcements A
at 14s say it goes on
at 14s foreign 7 A
at 14500ms foreign 7 A
at 15s foreign 7 A
at 15500ms foreign 7 A
at 15500ms announcements A
at 15500ms holders
at 15500ms say another one beside it has to wait
at 15500ms foreign 8 B
at 105500ms say it is gone
at 105500ms holders
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
= A announced 5 times
# it announces itself once, as a host that starts; two nodes see it
[ 8200.000] A vip0 host ..:07: a host outside the cluster uses the address
[ 8200.000] B vip0 host ..:07: a host outside the cluster uses the address
[ 8200.084] C vip0 host ..:07: a host outside the cluster uses the address
= A announced 10 times
# it goes on
= A announced 12 times
= vip0: A
# another one beside it has to wait
[17200.000] B vip0 host ..:07: the address conflict has ended
[24500.000] A vip0 host ..:07: the address conflict has ended
[34200.084] C vip0 host ..:07: the address conflict has ended
# it is gone
= vip0: A
