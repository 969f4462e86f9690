using Cluster.Api.Contract;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Form = Cluster.Membership.Protocol.Settings;

namespace Cluster.Api.Server.Tests;

/// <summary>Finds a row of the settings that is missing, or that has another setting's accessor.</summary>
public sealed class SettingRowTests
{
    [Fact]
    public void Every_key_of_the_API_and_every_stored_field_has_a_row()
    {
        string[] keys = ["timing.profile", .. SettingTable.Rows.Select(row => $"{row.Section.Name}.{row.JsonName}")];

        Assert.Equal(SettingsKeys.Types.Keys.Order(), keys.Order());
        Assert.Equal(
            Form.Descriptor.Fields.InFieldNumberOrder().Sum(section => section.MessageType.Fields.InFieldNumberOrder().Count),
            keys.Length);
    }

    [Fact]
    public void A_row_changes_and_stores_only_its_own_value_and_needs_its_level() => Assert.All(SettingTable.Rows, row =>
    {
        ClusterSettings defaults = ClusterSettings.Default;
        object value = row.Kind switch
        {
            SettingKind.Flag => true,
            SettingKind.Text => "weight",
            SettingKind.Word => row.Words.First(each => !each.Value.Equals(row.Get(defaults))).Value,
            _ => row.Decode(1250u),
        };
        ClusterSettings changed = row.With(defaults, value);
        Form form = new();
        row.Write(form, changed, defaults);

        Assert.Same(row, Assert.Single(SettingTable.Rows, each => !each.Get(changed).Equals(each.Get(defaults))));
        Assert.Same(row, Assert.Single(SettingTable.Rows, each => each.GetStored(form) is not null));
        Assert.Equal(changed, row.Read(form, defaults));
        Assert.Equal(row.Level, FeatureLevels.NeededBy(new Command { SettingsChange = new SettingsChange { Settings = form } }));
    });

    [Fact]
    public void A_default_for_new_clusters_is_stored_and_leaves_existing_ones_at_zero()
    {
        SettingRow row = SettingTable.Rows.Single(each => each.Name == "startupGrace") with { IsZeroUnlessStored = true };
        Form form = new();
        ClusterSettings existing = row.Read(form, ClusterSettings.Default);
        Assert.Equal(TimeSpan.Zero, existing.Timing.StartupGrace);

        row.Write(form, existing, ClusterSettings.Default);
        Assert.Null(form.Timing);

        row.Write(form, ClusterSettings.Default, ClusterSettings.Default);
        Assert.Equal(10_000u, row.GetStored(form));
    }
}
