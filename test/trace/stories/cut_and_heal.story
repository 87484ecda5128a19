# The holder is cut off for 250 ms: both serve their side; healed, the lower releases at once, the other announces again.
nodes 200 150 100
at 0s start A B C
at 10050ms announcements A
at 10050ms mark
at 10050ms cut A B
at 10050ms cut A C
at 10300ms holders
at 10300ms heal A B
at 10300ms heal A C
at 10300ms say healed
at 10400ms holders
at 10400ms dual
at 10400ms announcements A
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
= A announced 5 times
[10120.918] B vip0 standby -> claiming (A): the holder stopped responding
[10121.018] B vip0 claiming -> holding (A): the holder stopped responding
[10121.018] B vip0 holder A -> B: the holder stopped responding
[10121.237] C vip0 holder A -> B: the holder stopped responding
= vip0: A B
# healed
[10321.238] A vip0 rival - -> B: split brain: another node holds the VIP too
[10321.859] B vip0 rival - -> A: split brain: another node holds the VIP too
[10321.859] B vip0 holding -> releasing (A): a higher-ranked node holds the VIP too
[10321.859] B vip0 holder B -> A: a higher-ranked node holds the VIP too
[10321.910] A vip0 rival B -> -: the split brain has ended
[10321.919] B vip0 releasing -> standby (A): a higher-ranked node holds the VIP too
[10351.013] C vip0 holder B -> A: the holder handed the VIP over
= vip0: A
= two holders for 200.901 ms
= A announced 9 times
