namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Who could not be asked: of these nodes clocks, disks, certificates and links are not known.</summary>
internal static class ReachCheck
{
    public static IEnumerable<Finding> Run(Examination examination) => examination.Silent.Select(each => new Finding(
        Severity.Notice,
        $"{each.Key} was not asked about its clock, disk, certificate and links: {each.Value}",
        examination.Cluster.Nodes.Any(node => node.Name == each.Key && node.Suspect is not null)
            ? null
            : $"run clusterctl doctor on {each.Key}, too, or let its API be reached from here (api.listen, api.advertise)"));
}
